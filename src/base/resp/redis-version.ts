/** The version of Redis that conclave reports. Client libraries and scripts conclude from it which commands they may use. */
export const REDIS_VERSION = '7.4.0';
/** A cluster reports this one until it is upgraded, because it still refuses some commands of the other. */
export const FORMER_REDIS_VERSION = '7.0.15';
