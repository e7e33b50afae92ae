/** Tells the documents from the code. A change to a document concerns only the jobs that read it. */

/** The same files as `isDocument` accepts, as pathspecs of git. The schemas in docs/ are code. */
export const DOCUMENT_PATHSPECS = ['*.md', 'docs/images/'];

export const isDocument = (path: string): boolean => path.endsWith('.md') || path.startsWith('docs/images/');
