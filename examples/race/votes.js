// Counts votes. With FIXED=1, Redis does the counting.
export async function vote(redis, option) {
  if (process.env.FIXED) return redis.hincrby('votes', option, 1);
  const votes = Number(await redis.hget('votes', option));
  await redis.hset('votes', option, votes + 1);
}
