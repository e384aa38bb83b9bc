using System.Runtime.CompilerServices;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Converts the timestamps of one request to nanoseconds. If the request states no unit, its first timestamp determines it.</summary>
internal struct TimestampScale
{
    private const long Undecided = 0;

    private readonly long _receivedNs;
    private long _nsPerUnit;

    public TimestampScale(LineProtocolRequest request)
    {
        _receivedNs = request.ReceivedNs;
        _nsPerUnit = request.DetectsPrecision ? Undecided : LineProtocolPrecisions.NsPerUnit(request.Precision);

        // All lines without a timestamp get the same time, even if the unit is detected mid-request.
        DefaultNs = request.DetectsPrecision ? _receivedNs : FloorTo(_receivedNs, _nsPerUnit);
    }

    /// <summary>The time for lines without a timestamp.</summary>
    public long DefaultNs { get; }

    /// <summary>The detected unit; null if it was stated or is nanoseconds.</summary>
    public LineProtocolPrecision? Detected { get; private set; }

    /// <summary>Turns a timestamp into nanoseconds; false when it does not fit.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryScale(ref long timestamp) => _nsPerUnit == 1 || TryMultiply(ref timestamp);

    [MethodImpl(MethodImplOptions.NoInlining)]
    private bool TryMultiply(ref long timestamp)
    {
        if (_nsPerUnit == Undecided)
        {
            LineProtocolPrecision unit = LineProtocolPrecisions.Detect(timestamp, _receivedNs);
            _nsPerUnit = LineProtocolPrecisions.NsPerUnit(unit);
            Detected = unit == LineProtocolPrecision.Nanoseconds ? null : unit;
        }

        long high = Math.BigMul(timestamp, _nsPerUnit, out long low);
        timestamp = low;
        return high == low >> 63;
    }

    private static long FloorTo(long timestampNs, long unitNs)
    {
        long remainder = timestampNs % unitNs;
        return timestampNs - (remainder < 0 ? remainder + unitNs : remainder);
    }
}
