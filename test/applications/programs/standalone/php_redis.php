<?php
// Like the programs that use rounds.js. As a web request does, each round opens its own connection.
function connect(): Redis
{
    $url = parse_url(getenv('REDIS_URL'));
    $redis = new Redis();
    $redis->connect($url['host'], $url['port']);
    $redis->select(1);
    return $redis;
}

function is_over(): bool
{
    [$input, $none] = [[STDIN], null];
    return stream_select($input, $none, $none, 0, 100000) > 0;
}

for ($number = 1; !is_over(); $number++) {
    try {
        $redis = connect();
        $replies = $redis->multi()->mset(['php:a' => $number, 'php:b' => $number])->mget(['php:a', 'php:b'])->exec();
        if ($replies === [true, ["$number", "$number"]]) echo "round\n";
        elseif ($replies !== false) throw new Exception(json_encode($replies));
    } catch (RedisException) {
        // The node has failed, or its leader has.
    }
}

$redis = connect();
$redis->rPush('php:list', 3, 10, 2);
echo json_encode(['sorted' => $redis->sort('php:list'), 'deleted' => $redis->del('php:a', 'php:b')]);
