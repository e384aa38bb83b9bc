using Microsoft.Extensions.Logging;
using Tsdb.Model.Files;
using Tsdb.Model.Time;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Storage.Retention;

/// <summary>The clock for retention: the system clock, protected against forward jumps. Safe for concurrent use.</summary>
/// <remarks>
/// A clock that is years ahead, as after booting without a network, would expire all data. A jump of more than 24 h is therefore ignored until it has persisted
/// for 24 h; meanwhile time advances from the last trusted value. That value and the time of the jump are stored in the data directory, because the 24 h may
/// span restarts and sample timestamps come from clients whose clocks may also be wrong.
/// </remarks>
/// <param name="clock">The system clock.</param>
/// <param name="files">The file system.</param>
/// <param name="directory">The data directory.</param>
/// <param name="log">Logs a detected jump.</param>
internal sealed class RetentionClock(TimeProvider clock, IFileSystem files, string directory, ILogger log) : TimeProvider
{
    /// <summary>A larger jump is ignored for this long.</summary>
    public static readonly TimeSpan Margin = TimeSpan.FromDays(1);

    private static readonly TimeSpan MaxDowntime = TimeSpan.FromDays(30); // a longer gap since the stored jump counts as a new jump
    private static readonly TimeSpan SaveInterval = TimeSpan.FromHours(1);

    private readonly Lock _gate = new();
    private DateTimeOffset _trusted = clock.GetUtcNow(); // guarded by _gate, as are the next four
    private long _trustedAt = clock.GetTimestamp();
    private long? _aheadSince;
    private long? _untrustedUntil; // when the last jump was accepted or undone
    private DateTimeOffset _latest;
    private ClockState? _state; // as stored; used at startup, then only by the thread that removes blocks

    /// <summary>Resumes from the state stored in the data directory.</summary>
    /// <param name="newestSampleNs">The newest sample's timestamp, used if no state is stored; null if there are no samples.</param>
    public void Initialize(long? newestSampleNs)
    {
        _state = ClockState.Find(files, directory);
        lock (_gate)
        {
            DateTimeOffset now = clock.GetUtcNow();
            DateTimeOffset last = _state?.Trusted ?? (newestSampleNs is { } newest ? Timestamps.ToDateTimeOffset(newest) : now);
            _trusted = last < now ? last : now;
            _trustedAt = clock.GetTimestamp();
            if (now - _state?.UntrustedSince is { } ahead && ahead >= TimeSpan.Zero && ahead <= MaxDowntime)
            {
                _aheadSince = _trustedAt - (long)(ahead.TotalSeconds * clock.TimestampFrequency);
            }
        }

        Save();
    }

    /// <summary>Persists the state once per hour, and whenever the clock becomes trusted or untrusted.</summary>
    public void Save()
    {
        ClockState next = CaptureState();
        if (_state is { } state && (next.Trusted - state.Trusted).Duration() < SaveInterval && next.UntrustedSince.HasValue == state.UntrustedSince.HasValue)
        {
            return;
        }

        try
        {
            next.Replace(_state, files, directory);
            _state = next;
        }
        catch (IOException)
        {
            // Retried in the next round. Stale state can delay expiry by a day, but never makes it early.
        }
    }

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow()
    {
        lock (_gate)
        {
            long at = clock.GetTimestamp(); // first: in the other order, a pause between the two reads would count as a lasting jump
            DateTimeOffset now = clock.GetUtcNow();
            DateTimeOffset expected = _trusted + clock.GetElapsedTime(_trustedAt, at);
            if (now - expected > Margin)
            {
                if (_aheadSince is null)
                {
                    _aheadSince = at;
                    StorageLog.ClockJumped(log, now, expected);
                }

                if (clock.GetElapsedTime(_aheadSince.Value, at) < Margin)
                {
                    return Observe(expected);
                }
            }

            _untrustedUntil = _aheadSince is null ? _untrustedUntil : at;
            _aheadSince = null;
            _trusted = now;
            _trustedAt = at;
            return Observe(now);
        }
    }

    /// <summary>The latest time that this clock has shown. Samples that had expired by then may be visible again if the clock was set back.</summary>
    public DateTimeOffset ReadLatest()
    {
        _ = GetUtcNow();
        lock (_gate)
        {
            return _latest;
        }
    }

    /// <summary>Returns true if a jump has been ignored at any time after a timestamp of the system clock.</summary>
    public bool WasUntrustedSince(long timestamp)
    {
        _ = GetUtcNow();
        lock (_gate)
        {
            return _aheadSince is not null || _untrustedUntil > timestamp;
        }
    }

    private DateTimeOffset Observe(DateTimeOffset now)
    {
        _latest = now > _latest ? now : _latest;
        return now;
    }

    private ClockState CaptureState()
    {
        DateTimeOffset trusted = GetUtcNow();
        lock (_gate)
        {
            return new ClockState(trusted, _aheadSince is { } since ? clock.GetUtcNow() - clock.GetElapsedTime(since) : null);
        }
    }
}
