using System.Numerics;
using System.Runtime.Intrinsics;
using Tsdb.Model.Labels;

namespace Tsdb.Embedded.JsonWriting;

/// <summary>Writes label sets as JSON objects.</summary>
internal static class LabelsWriter
{
    /// <summary>Writes <c>{"__name__":"up","job":"a"}</c> from canonical bytes.</summary>
    public static void Write(JsonText output, ReadOnlySpan<byte> canonical)
    {
        // A label takes 4 bytes more than its canonical form, which has at least 4 bytes.
        int maxBytes = 2 + (2 * canonical.Length);
        if (maxBytes <= JsonText.MaxSpanBytes && JsonText.IsPlain(canonical))
        {
            output.Advance(WritePlain(output.GetSpan(maxBytes), canonical));
            return;
        }

        output.Raw("{"u8);
        bool isFirst = true;
        while (!canonical.IsEmpty)
        {
            LabelView label = CanonicalLabels.TakeFirst(ref canonical);
            if (!isFirst)
            {
                output.Raw(","u8);
            }

            output.Text(label.Name);
            output.Raw(":"u8);
            output.Text(label.Value);
            isFirst = false;
        }

        output.Raw("}"u8);
    }

    // Nothing needs escaping, so each terminator is simply replaced by the punctuation between two strings.
    private static int WritePlain(Span<byte> text, ReadOnlySpan<byte> canonical)
    {
        if (canonical.IsEmpty)
        {
            "{}"u8.CopyTo(text);
            return 2;
        }

        "{\""u8.CopyTo(text);
        int length = 2;
        bool isName = true;
        while (!canonical.IsEmpty)
        {
            int copied = CopyToTerminator(canonical, text[length..]);
            length += copied;
            canonical = canonical[copied..];
            if (canonical[0] != CanonicalLabels.Terminator)
            {
                continue;
            }

            canonical = canonical[1..];
            (isName ? "\":\""u8 : "\",\""u8).CopyTo(text[length..]);
            length += 3;
            isName = !isName;
        }

        text[length - 2] = (byte)'}'; // overwrites the trailing comma
        return length - 1;
    }

    // Copies up to the next terminator, at most 32 bytes. May write extra bytes, which the next copy overwrites.
    private static int CopyToTerminator(ReadOnlySpan<byte> canonical, Span<byte> text)
    {
        if (canonical.Length < Vector256<byte>.Count)
        {
            int end = canonical.IndexOf(CanonicalLabels.Terminator);
            canonical[..end].CopyTo(text);
            return end;
        }

        var block = Vector256.Create(canonical);
        block.CopyTo(text);
        return BitOperations.TrailingZeroCount(Vector256.Equals(block, Vector256.Create(CanonicalLabels.Terminator)).ExtractMostSignificantBits());
    }
}
