using System.Runtime.CompilerServices;
using System.Text.Unicode;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Validates a string field value and records its position.</summary>
internal static class FieldStringParser
{
    /// <summary>Reads the string whose opening quote is at the given offset.</summary>
    /// <returns>Where the string ends, after its closing quote; or -1, with the token's fault set.</returns>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static int Parse(ReadOnlySpan<byte> text, int quote, ref FieldToken token)
    {
        int start = quote + 1;
        int end = LineScanner.FindClosingQuote(text, start);
        if (end < 0)
        {
            token.Fault = LineFault.UnterminatedString;
            return -1;
        }

        token.Kind = FieldKind.String;
        token.Bits = ((ulong)start << 32) | (uint)(end - start);
        if (!Utf8.IsValid(text[start..end]))
        {
            token.Fault = LineFault.InvalidUtf8;
            return -1;
        }

        end++;
        if (end < text.Length && text[end] is not ((byte)',' or (byte)' ' or (byte)'\r' or (byte)'\n'))
        {
            token.Fault = LineFault.JunkAfterField;
            return -1;
        }

        return end;
    }
}
