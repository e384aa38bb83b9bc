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
/// <param name="folder">The data directory.</param>
/// <param name="log">Logs a detected jump.</param>
internal sealed class RetentionClock(TimeProvider clock, IFileSystem files, string folder, ILogger log) : TimeProvider
{
    private static readonly TimeSpan Margin = TimeSpan.FromDays(1);
    private static readonly TimeSpan LongestStop = TimeSpan.FromDays(30); // a longer gap since the stored jump counts as a new jump
    private static readonly TimeSpan MarkEvery = TimeSpan.FromHours(1);

    private readonly Lock _gate = new();
    private DateTimeOffset _believed = clock.GetUtcNow(); // guarded by _gate, as are the next two
    private long _believedAt = clock.GetTimestamp();
    private long? _aheadSince;
    private ClockMark? _mark; // as stored; used at startup, then only by the thread that removes blocks

    /// <summary>Resumes from the state stored in the data directory.</summary>
    /// <param name="newestSampleNs">The newest sample's timestamp, used if no state is stored; null if there are no samples.</param>
    public void Begin(long? newestSampleNs)
    {
        _mark = ClockMark.Find(files, folder);
        lock (_gate)
        {
            DateTimeOffset now = clock.GetUtcNow();
            DateTimeOffset last = _mark?.Believed ?? (newestSampleNs is { } newest ? Timestamps.ToDateTimeOffset(newest) : now);
            _believed = last < now ? last : now;
            _believedAt = clock.GetTimestamp();
            if (now - _mark?.DoubtedSince is { } ahead && ahead >= TimeSpan.Zero && ahead <= LongestStop)
            {
                _aheadSince = _believedAt - (long)(ahead.TotalSeconds * clock.TimestampFrequency);
            }
        }

        WriteDown();
    }

    /// <summary>Persists the state once per hour, and whenever the clock becomes trusted or untrusted.</summary>
    public void WriteDown()
    {
        ClockMark next = Mark();
        if (_mark is { } mark && (next.Believed - mark.Believed).Duration() < MarkEvery && next.DoubtedSince.HasValue == mark.DoubtedSince.HasValue)
        {
            return;
        }

        try
        {
            next.Replace(_mark, files, folder);
            _mark = next;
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
            DateTimeOffset now = clock.GetUtcNow();
            long at = clock.GetTimestamp();
            DateTimeOffset expected = _believed + clock.GetElapsedTime(_believedAt, at);
            if (now - expected > Margin)
            {
                if (_aheadSince is null)
                {
                    _aheadSince = at;
                    StorageLog.ClockFarAhead(log, now, expected);
                }

                if (clock.GetElapsedTime(_aheadSince.Value, at) < Margin)
                {
                    return expected;
                }
            }

            _aheadSince = null;
            _believed = now;
            _believedAt = at;
            return now;
        }
    }

    private ClockMark Mark()
    {
        DateTimeOffset believed = GetUtcNow();
        lock (_gate)
        {
            return new ClockMark(believed, _aheadSince is { } since ? clock.GetUtcNow() - clock.GetElapsedTime(since) : null);
        }
    }
}
