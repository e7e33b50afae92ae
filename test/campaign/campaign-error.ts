/** The campaign cannot start or continue. */
export class CampaignError extends Error {}
