using System.Buffers.Text;
using System.Globalization;

namespace Tsdb.LoadGenerator.Sending;

/// <summary>Shifts line protocol timestamps, so that a resent body contains new samples.</summary>
internal static class LineTimes
{
    private const int Digits = 19; // digits of a Unix nanosecond timestamp between 2001 and 2262

    /// <summary>Adds nanoseconds to the timestamp at the end of each line.</summary>
    /// <exception cref="FormatException">A line does not end with a 19-digit timestamp.</exception>
    public static void Advance(Span<byte> lines, long nanoseconds)
    {
        while (lines.IndexOf((byte)'\n') is var end and >= 0)
        {
            Span<byte> time = end > Digits ? lines[(end - Digits)..end] : [];
            if (!Utf8Parser.TryParse(time, out long timestampNs, out int read) || read != Digits
                || !(timestampNs + nanoseconds).TryFormat(time, out int written, default, CultureInfo.InvariantCulture) || written != Digits)
            {
                throw new FormatException("Advancing timestamps requires line protocol bodies with nanosecond precision.");
            }

            lines = lines[(end + 1)..];
        }
    }
}
