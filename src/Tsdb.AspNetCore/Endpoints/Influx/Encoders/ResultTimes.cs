using System.Buffers.Binary;
using System.Globalization;
using NodaTime;
using Tsdb.Model.Formatting;
using Tsdb.Model.Time;

namespace Tsdb.AspNetCore.Endpoints.Influx.Encoders;

/// <summary>Converts the times of a statement's rows as the request's <c>epoch</c> and the statement's <c>tz()</c> demand. Not thread-safe.</summary>
/// <param name="zone">The time zone; null for UTC.</param>
/// <param name="unitNs">The unit of <c>epoch</c>; null if the request has none.</param>
internal sealed class ResultTimes(DateTimeZone? zone, long? unitNs)
{
    /// <summary>The size of a buffer for <see cref="FormatRfc3339"/>.</summary>
    public const int MaxTextBytes = 40;

    private const int DateBytes = 10;
    private const int SecondsPerDay = 86_400;

    private readonly byte[] _date = new byte[DateBytes];
    private long _day = long.MinValue; // the day that _date holds

    /// <summary>True if the request asks for integers.</summary>
    public bool AreIntegers => unitNs is not null;

    /// <summary>Returns a time in the unit of <c>epoch</c>, by default nanoseconds, truncated towards zero.</summary>
    public long ToInteger(long timeNs) => timeNs / (unitNs ?? 1);

    /// <summary>Splits a time into seconds and the non-negative rest.</summary>
    public static (long Seconds, int Ns) Split(long timeNs) => FloorDivide(timeNs, Timestamps.NsPerSecond);

    /// <summary>Writes a time such as <c>2026-01-31T12:00:00.25+01:00</c>, and returns its length.</summary>
    public int FormatRfc3339(long timeNs, Span<byte> text)
    {
        int offsetMinutes = (zone?.GetUtcOffset(NodaConstants.UnixEpoch.PlusNanoseconds(timeNs)).Seconds ?? 0) / 60; // the format has no seconds in offsets
        (long seconds, int fractionNs) = Split(timeNs);
        (long day, int secondOfDay) = FloorDivide(seconds + (60 * offsetMinutes), SecondsPerDay);
        if (day != _day)
        {
            _day = day;
            DateOnly.FromDateTime(DateTime.UnixEpoch).AddDays((int)day).TryFormat(_date, out _, "O", CultureInfo.InvariantCulture);
        }

        _date.CopyTo(text);
        int at = WritePair('T', secondOfDay / 3600, text, DateBytes);
        at = WritePair(':', secondOfDay / 60 % 60, text, at);
        at = WritePair(':', secondOfDay % 60, text, at);
        if (fractionNs != 0)
        {
            (ulong first, ulong rest) = Math.DivRem((ulong)fractionNs, DigitBlocks.EightDigitsEnd);
            (text[at], text[at + 1]) = ((byte)'.', (byte)('0' + first));
            BinaryPrimitives.WriteUInt64LittleEndian(text[(at + 2)..], DigitBlocks.Zeros | DigitBlocks.Eight(rest));
            at = text[..(at + 10)].LastIndexOfAnyExcept((byte)'0') + 1;
        }

        if (offsetMinutes == 0)
        {
            text[at] = (byte)'Z';
            return at + 1;
        }

        at = WritePair(offsetMinutes < 0 ? '-' : '+', Math.Abs(offsetMinutes) / 60, text, at);
        return WritePair(':', Math.Abs(offsetMinutes) % 60, text, at);
    }

    private static (long Quotient, int Remainder) FloorDivide(long value, long divisor)
    {
        (long quotient, long remainder) = Math.DivRem(value, divisor);
        return remainder < 0 ? (quotient - 1, (int)(remainder + divisor)) : (quotient, (int)remainder);
    }

    private static int WritePair(char separator, int number, Span<byte> text, int at)
    {
        (text[at], text[at + 1], text[at + 2]) = ((byte)separator, (byte)('0' + (number / 10)), (byte)('0' + (number % 10)));
        return at + 3;
    }
}
