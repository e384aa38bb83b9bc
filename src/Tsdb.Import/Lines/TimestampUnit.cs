using System.Runtime.CompilerServices;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Time;

namespace Tsdb.Import.Lines;

/// <summary>
/// Converts the numeric timestamps of one import to nanoseconds. Unless the request states the unit, the first timestamp determines it for all of them, as in
/// line protocol. Not thread-safe; reused from request to request.
/// </summary>
/// <remarks>
/// A timestamp in a coarser unit than assumed lands within 4 months of the epoch, and one in a finer unit is out of range. Both are rejected, so a file that
/// mixes units is never misread.
/// </remarks>
internal sealed class TimestampUnit
{
    private const long Year2000Ns = 946_684_800 * Timestamps.NsPerSecond;
    private const long Year2100Ns = 4_102_444_800 * Timestamps.NsPerSecond;
    private const long MinEpochSeconds = 100_000_000; // March 1973: smaller numbers are relative times or test data in any unit
    private const long NearEpochNs = 10_000_000 * Timestamps.NsPerSecond;

    private LineProtocolPrecision? _default;
    private LineProtocolPrecision? _fallback;
    private bool _isStated;
    private long _nsPerUnit;
    private long _minUsual; // timestamps from here to _maxUsual need no further check
    private long _maxUsual;

    /// <summary>The unit in effect; null until it is stated or the first timestamp has determined it.</summary>
    public LineProtocolPrecision? Current { get; private set; }

    /// <summary>The unit that the first timestamp determined, if it is not the default of the format.</summary>
    public LineProtocolPrecision? Detected => _isStated || Current == _default ? null : Current;

    /// <summary>The advice at the end of a <see cref="Fault"/>.</summary>
    public string Remedy { get; set; } = "specify the unit with precision=s, ms, us or ns";

    /// <summary>Why the last timestamp was rejected, as part of a sentence.</summary>
    public string Fault { get; private set; } = "";

    /// <summary>The unit in which a timestamp is a date from 2000 to 2099; null if there is none.</summary>
    public static LineProtocolPrecision? Detect(long timestamp)
    {
        LineProtocolPrecision unit = LineProtocolPrecisions.Detect(timestamp, Year2100Ns);
        return unit != LineProtocolPrecision.Nanoseconds || timestamp is >= Year2000Ns and < Year2100Ns ? unit : null;
    }

    /// <summary>Returns true if a time is within 4 months of 1970-01-01, which suggests that it was read in too fine a unit.</summary>
    public static bool IsNearEpoch(long timestampNs) => timestampNs is > -NearEpochNs and < NearEpochNs;

    /// <summary>Starts a request.</summary>
    /// <param name="stated">The unit that the request states, if any.</param>
    /// <param name="byDefault">The unit that the format specifies, used if detection fails; null to reject such timestamps.</param>
    public void Begin(LineProtocolPrecision? stated, LineProtocolPrecision? byDefault)
    {
        _default = _fallback = byDefault;
        _isStated = stated is not null;
        Current = null;
        (_minUsual, _maxUsual) = (long.MaxValue, long.MinValue);
        if (stated is { } unit)
        {
            Use(unit);
        }
    }

    /// <summary>Replaces the unit that is used if detection fails, unless <paramref name="unit"/> is null.</summary>
    public void FallBackTo(LineProtocolPrecision? unit) => _fallback = unit ?? _fallback;

    /// <summary>Converts a timestamp.</summary>
    /// <returns>False if its unit is uncertain or it overflows; see <see cref="Fault"/>.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryConvert(long timestamp, out long timestampNs)
    {
        timestampNs = unchecked(timestamp * _nsPerUnit);
        return (timestamp >= _minUsual && timestamp <= _maxUsual) || TryConvertUnusual(timestamp, out timestampNs);
    }

    /// <summary>Converts a timestamp that may have a fraction, without rounding to a double.</summary>
    /// <returns>False if its unit is uncertain; see <see cref="Fault"/>.</returns>
    public bool TryConvert(decimal timestamp, out long timestampNs)
    {
        decimal whole = Math.Truncate(timestamp);
        if (!TryConvert(long.CreateSaturating(whole), out timestampNs))
        {
            return false;
        }

        timestampNs = timestampNs is long.MinValue or long.MaxValue ? timestampNs
            : long.CreateSaturating(timestampNs + Math.Round((timestamp - whole) * _nsPerUnit));
        return true;
    }

    private bool TryConvertUnusual(long timestamp, out long timestampNs)
    {
        timestampNs = 0;
        if ((Current ?? Detect(timestamp) ?? _fallback) is not { } unit)
        {
            Fault = $"the timestamp {timestamp} is not a date from 2000 to 2099 in any unit; {Remedy}";
            return false;
        }

        timestampNs = long.CreateSaturating((Int128)timestamp * LineProtocolPrecisions.NsPerUnit(unit));
        if (timestampNs is long.MinValue or long.MaxValue)
        {
            Fault = $"the timestamp {timestamp}, read as {unit.ToString().ToLowerInvariant()}, is not between the years 1677 and 2262; {Remedy}";
            return false;
        }

        bool isUncertain = !_isStated && (_default is null || timestamp is >= MinEpochSeconds or <= -MinEpochSeconds);
        if (isUncertain && IsNearEpoch(timestampNs))
        {
            Fault = $"the timestamp {timestamp}, read as {unit.ToString().ToLowerInvariant()}, is within 4 months of 1970-01-01; {Remedy}";
            return false;
        }

        Use(unit);
        return true;
    }

    private void Use(LineProtocolPrecision unit)
    {
        Current = unit;
        _nsPerUnit = LineProtocolPrecisions.NsPerUnit(unit);
        _maxUsual = long.MaxValue / _nsPerUnit;
        _minUsual = _isStated ? -_maxUsual : (NearEpochNs / _nsPerUnit) + 1;
    }
}
