using System.Buffers;
using System.Text;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Locates invalid UTF-8 for error messages, after fast validation has failed.</summary>
internal static class InvalidUtf8
{
    /// <summary>Returns the offset of the first invalid sequence, or the text's length if all are valid.</summary>
    public static int IndexIn(ReadOnlySpan<byte> text)
    {
        int at = 0;
        while (at < text.Length && Rune.DecodeFromUtf8(text[at..], out _, out int length) == OperationStatus.Done)
        {
            at += length;
        }

        return at;
    }
}
