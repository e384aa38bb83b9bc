using System.Buffers;

namespace Tsdb.Import.Exposition;

/// <summary>A tokenizer for a line of Prometheus text format or OpenMetrics. Methods consume nothing if they return false.</summary>
/// <param name="line">The line, without its line feed.</param>
/// <param name="isStrict">True for OpenMetrics, which allows exactly one space between tokens and no other whitespace.</param>
internal ref struct ExpositionCursor(ReadOnlySpan<byte> line, bool isStrict)
{
    private static readonly SearchValues<byte> NameCharacters =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_"u8);

    private static readonly SearchValues<byte> MetricNameCharacters =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_:"u8);

    /// <summary>The line.</summary>
    public readonly ReadOnlySpan<byte> Line = line;

    /// <summary>The offset of the unread text.</summary>
    public int Position;

    /// <summary>The unread part of the line.</summary>
    public readonly ReadOnlySpan<byte> Rest => Line[Position..];

    /// <summary>Whether the line ends here.</summary>
    public readonly bool IsAtEnd => Position == Line.Length;

    /// <summary>Skips optional whitespace.</summary>
    public void SkipSpace()
    {
        while (!isStrict && Position < Line.Length && Line[Position] is (byte)' ' or (byte)'\t')
        {
            Position++;
        }
    }

    /// <summary>Consumes the whitespace between two tokens.</summary>
    public bool TryTakeSpace()
    {
        if (Position == Line.Length || (Line[Position] != ' ' && (isStrict || Line[Position] != '\t')))
        {
            return false;
        }

        Position++;
        SkipSpace();
        return true;
    }

    /// <summary>Consumes a character.</summary>
    public bool TryTake(byte character)
    {
        if (Position < Line.Length && Line[Position] == character)
        {
            Position++;
            return true;
        }

        return false;
    }

    /// <summary>Consumes a label name, or a metric name, which may contain colons.</summary>
    public bool TryTakeName(bool isMetric, out ReadOnlySpan<byte> name)
    {
        int length = Rest.IndexOfAnyExcept(isMetric ? MetricNameCharacters : NameCharacters);
        name = length < 0 ? Rest : Rest[..length];
        if (name.IsEmpty || char.IsAsciiDigit((char)name[0]))
        {
            return false;
        }

        Position += name.Length;
        return true;
    }

    /// <summary>Consumes a quoted string.</summary>
    /// <param name="raw">The text between the quotes, still escaped.</param>
    public bool TryTakeQuoted(out ReadOnlySpan<byte> raw)
    {
        raw = [];
        if (Position == Line.Length || Line[Position] != '"')
        {
            return false;
        }

        int end = Position + 1;
        while (Line[end..].IndexOfAny((byte)'"', (byte)'\\') is var length and >= 0)
        {
            end += length;
            if (Line[end] == '"')
            {
                raw = Line[(Position + 1)..end];
                Position = end + 1;
                return true;
            }

            end = Math.Min(end + 2, Line.Length);
        }

        return false;
    }

    /// <summary>Consumes everything up to the next whitespace.</summary>
    public ReadOnlySpan<byte> TakeWord()
    {
        int length = isStrict ? Rest.IndexOf((byte)' ') : Rest.IndexOfAny((byte)' ', (byte)'\t');
        ReadOnlySpan<byte> word = length < 0 ? Rest : Rest[..length];
        Position += word.Length;
        return word;
    }
}
