using Tsdb.Import.Lines;

namespace Tsdb.Import.Exposition;

/// <summary>Heuristics over the start of a text in an exposition format.</summary>
internal static class ExpositionSample
{
    /// <summary>
    /// Returns true if the sample contains OpenMetrics-only syntax. Timestamps in seconds are not evidence, because they are detected in both formats.
    /// </summary>
    public static bool IsOpenMetrics(TextSample sample)
    {
        ReadOnlySpan<byte> text = sample.Lines.TrimEnd(" \t\r\n"u8);
        return text.EndsWith("\n# EOF"u8) || text.StartsWith("# UNIT "u8) || text.IndexOf("\n# UNIT "u8) >= 0 || (!sample.IsComplete && HasCreationTime(text));
    }

    /// <summary>Returns true if the text is a single comment that has swallowed the lines meant to follow it.</summary>
    public static bool HidesLines(TextSample sample)
    {
        ReadOnlySpan<byte> text = sample.Text.Trim(" \t\r\n"u8);
        if (!text.StartsWith((byte)'#') || text.Contains((byte)'\n'))
        {
            return false;
        }

        ReadOnlySpan<byte> lastWord = text[(text.LastIndexOfAny((byte)' ', (byte)'\t', (byte)'}') + 1)..];
        bool endsWithValue = !sample.HasLineFeed && (!sample.IsComplete || ExpositionText.TryReadNumber(lastWord, out _));
        return endsWithValue || text[1..].IndexOf("# TYPE "u8) >= 0 || text[1..].IndexOf("# EOF"u8) >= 0;
    }

    // OpenMetrics puts x_created right after the samples of x; in the text format it is a family of its own, after its own comments.
    private static bool HasCreationTime(ReadOnlySpan<byte> text)
    {
        int at = text.IndexOf("_created"u8);
        int start = at < 0 ? 0 : text[..at].LastIndexOf((byte)'\n') + 1;
        if (start == 0 || start == at || text[start] == '#')
        {
            return false;
        }

        ReadOnlySpan<byte> family = text[start..(at + 1)];
        ReadOnlySpan<byte> previous = text[(text[..(start - 1)].LastIndexOf((byte)'\n') + 1)..start];
        return previous.StartsWith(family) && previous[family.Length..] is var suffix
            && (suffix.StartsWith("total"u8) || suffix.StartsWith("sum"u8) || suffix.StartsWith("count"u8));
    }
}
