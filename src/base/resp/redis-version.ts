/** The version of Redis whose behaviour the commands follow. Client libraries and scripts check it. */
export const REDIS_VERSION = '7.0.15';
