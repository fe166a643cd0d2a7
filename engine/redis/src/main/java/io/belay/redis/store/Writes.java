package io.belay.redis.store;

import io.belay.kv.Batch;
import io.belay.kv.Transaction;
import io.belay.redis.keys.Expiry;
import io.belay.redis.keys.WriteTarget;

/** Adapts the store's batches and transactions to {@link WriteTarget}. */
final class Writes
{
    private static final byte[] ALL_KEYS = {};

    private Writes()
    {
    }

    static WriteTarget to(final Batch batch)
    {
        return new WriteTarget()
        {
            @Override
            public void add(final byte[] key, final long addend)
            {
                batch.add(key, addend);
            }

            @Override
            public void deleteAll()
            {
                batch.deletePrefix(ALL_KEYS, null);
            }

            @Override
            public void delete(final byte[] key)
            {
                batch.delete(key);
            }

            @Override
            public void put(final byte[] key, final byte[] value, final Expiry expiry)
            {
                switch (expiry.kind())
                {
                    case KEEP -> batch.putKeepingTtl(key, value);
                    case AT -> batch.putUntil(key, value, expiry.timestamp());
                    case NEVER, AFTER -> batch.put(key, value, expiry.ttl());
                }
            }

            @Override
            public void expire(final byte[] key, final Expiry expiry)
            {
                if (Expiry.Kind.AT == expiry.kind())
                {
                    batch.expireAt(key, expiry.timestamp());
                }
                else
                {
                    batch.expire(key, expiry.ttl());
                }
            }
        };
    }

    static WriteTarget to(final Transaction transaction)
    {
        return new WriteTarget()
        {
            @Override
            public void add(final byte[] key, final long addend)
            {
                transaction.add(key, addend);
            }

            @Override
            public void deleteAll()
            {
                transaction.deletePrefix(ALL_KEYS, null);
            }

            @Override
            public void delete(final byte[] key)
            {
                transaction.delete(key);
            }

            @Override
            public void put(final byte[] key, final byte[] value, final Expiry expiry)
            {
                switch (expiry.kind())
                {
                    case KEEP -> transaction.putKeepingTtl(key, value);
                    case AT -> transaction.putUntil(key, value, expiry.timestamp());
                    case NEVER, AFTER -> transaction.put(key, value, expiry.ttl());
                }
            }

            @Override
            public void expire(final byte[] key, final Expiry expiry)
            {
                if (Expiry.Kind.AT == expiry.kind())
                {
                    transaction.expireAt(key, expiry.timestamp());
                }
                else
                {
                    transaction.expire(key, expiry.ttl());
                }
            }
        };
    }
}
