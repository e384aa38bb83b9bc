using Tsdb.Ingest.SeriesKeys;
using Tsdb.Ingest.Writing;

namespace Tsdb.Ingest.Otlp;

/// <summary>The sessions and the series cache of the current translation. Thread-safe.</summary>
internal sealed class OtlpSessions
{
    private readonly Func<CacheGenerations<KeyTable>> _newCache;
    private readonly Func<OtlpOptions, CacheGenerations<KeyTable>, OtlpSession> _newSession;
    private volatile Translation _current;

    public OtlpSessions(OtlpOptions options, Func<CacheGenerations<KeyTable>> newCache, Func<OtlpOptions, CacheGenerations<KeyTable>, OtlpSession> newSession)
    {
        (_newCache, _newSession) = (newCache, newSession);
        _current = Create(options);
    }

    /// <summary>The pool for a new request, which must return its session to the same one.</summary>
    public IdleSessions<OtlpSession> Idle => _current.Idle;

    public long CacheBytes => _current.Cache.SizeBytes;

    /// <summary>Starts over with an empty cache, whose entries depend on the options.</summary>
    public void Change(OtlpOptions options) => _current = Create(options);

    private Translation Create(OtlpOptions options)
    {
        CacheGenerations<KeyTable> cache = _newCache();
        return new Translation(cache, new IdleSessions<OtlpSession>(() => _newSession(options, cache)));
    }

    private sealed record Translation(CacheGenerations<KeyTable> Cache, IdleSessions<OtlpSession> Idle);
}
