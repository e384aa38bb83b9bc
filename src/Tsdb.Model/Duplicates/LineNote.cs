using System.Buffers.Text;

namespace Tsdb.Model.Duplicates;

/// <summary>What our own writers say about one line, after its timestamp, as in <c> #k</c> or <c> #2</c>. Authoritative: docs/formats/row-rules.md.</summary>
/// <param name="Rule">The rule of the line's record; null for that of the request.</param>
/// <param name="Ordinal">The number of identical rows before it in its file; null if they are not counted.</param>
/// <param name="IsRedelivery">True for the only row of an MQTT message that the broker sends again.</param>
internal readonly record struct LineNote(TsdbDuplicates? Rule = null, int? Ordinal = null, bool IsRedelivery = false)
{
    public const int MaxBytes = 12;

    private static ReadOnlySpan<byte> Letters => "rkod"u8; // by TsdbDuplicates, and then that of a redelivery

    /// <summary>Reads a note from its <c>#</c> on, and returns its length; 0 if the text starts with none.</summary>
    public static int Read(ReadOnlySpan<byte> text, out LineNote note)
    {
        if (text is [(byte)'#', var letter, ..] && Letters.IndexOf(letter) is >= 0 and int rule)
        {
            note = rule == Letters.Length - 1 ? new LineNote(IsRedelivery: true) : new LineNote((TsdbDuplicates)rule);
            return 2;
        }

        if (text is [(byte)'#', >= (byte)'0' and <= (byte)'9', ..] && Utf8Parser.TryParse(text[1..], out int ordinal, out int digits))
        {
            note = new LineNote(Ordinal: ordinal);
            return 1 + digits;
        }

        note = default;
        return 0;
    }

    /// <summary>Writes a space and the note, unless it says nothing, and returns their length.</summary>
    public int Write(Span<byte> text)
    {
        if (this == default)
        {
            return 0;
        }

        " #"u8.CopyTo(text);
        if (Ordinal is not { } ordinal)
        {
            text[2] = Rule is { } rule ? Letters[(int)rule] : Letters[^1];
            return 3;
        }

        Utf8Formatter.TryFormat(ordinal, text[2..], out int digits);
        return 2 + digits;
    }
}
