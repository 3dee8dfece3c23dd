/** The version of Redis that conclave reports. Client libraries and scripts conclude from it which commands they may use. */
export const REDIS_VERSION = '7.4.0';
