/** Functions of `node:crypto` for the code that every command loads. That module takes some milliseconds to load, and most commands never call them. */
import type * as Crypto from 'node:crypto';

const crypto = (): typeof Crypto => process.getBuiltinModule('node:crypto');

export const createHash = (algorithm: string): Crypto.Hash => crypto().createHash(algorithm);
export const createHmac = (algorithm: string, key: string): Crypto.Hmac =>
  crypto().createHmac(algorithm, key);
export const timingSafeEqual = (one: Buffer, other: Buffer): boolean => crypto().timingSafeEqual(one, other);
export const randomBytes = (size: number): Buffer => crypto().randomBytes(size);
export const randomUUID = (): string => crypto().randomUUID();
export const parseCertificate = (pem: string): Crypto.X509Certificate => new (crypto().X509Certificate)(pem);
export const parsePrivateKey = (pem: string): Crypto.KeyObject => crypto().createPrivateKey(pem);
