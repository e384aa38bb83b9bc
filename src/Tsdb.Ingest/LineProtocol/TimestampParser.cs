namespace Tsdb.Ingest.LineProtocol;

/// <summary>Reads timestamps, eight digits at a time.</summary>
internal static class TimestampParser
{
    /// <summary>Reads the digits of a timestamp that begins at <paramref name="at"/>; afterwards <paramref name="at"/> is where they end.</summary>
    /// <returns>The fault, if the timestamp is invalid.</returns>
    public static LineFault Parse(ReadOnlySpan<byte> text, ref int at, out long timestamp)
    {
        bool isNegative = text[at] == '-';
        if (isNegative)
        {
            at++;
        }

        int start = at;
        ulong magnitude = IntegerText.TakeManyDigits(text, ref at, 0);

        // Up to 19 digits cannot wrap around 64 bits.
        LineFault fault = at - start is > 0 and <= 19 ? LineFault.None : IntegerText.Parse(text[start..at], out magnitude);
        timestamp = unchecked((long)(isNegative ? 0 - magnitude : magnitude));
        if (fault == LineFault.None)
        {
            return magnitude <= (isNegative ? 1UL << 63 : long.MaxValue) ? LineFault.None : LineFault.TimestampOutOfRange;
        }

        return fault == LineFault.NumberOutOfRange ? LineFault.TimestampOutOfRange : LineFault.BadTimestamp;
    }
}
