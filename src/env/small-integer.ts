/**
 * Returns a non-negative integer unchanged, but in V8's form for small integers if it fits. The result of floating-point arithmetic
 * lacks that form. Once such a number is stored in a field, V8 allocates that field separately in all objects of the same shape, and
 * recompiles the code that uses them. Terms, indexes and ids pass from field to field, so one such number affects the whole node.
 */
export const smallInteger = (value: number): number => (value < 2 ** 31 ? value | 0 : value);
