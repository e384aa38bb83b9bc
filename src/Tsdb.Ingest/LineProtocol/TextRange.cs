namespace Tsdb.Ingest.LineProtocol;

/// <summary>A range of the text being read.</summary>
/// <param name="Start">Offset of its first byte.</param>
/// <param name="Length">The length in bytes.</param>
internal readonly record struct TextRange(int Start, int Length)
{
    /// <summary>Returns the bytes of the range.</summary>
    public ReadOnlySpan<byte> Of(ReadOnlySpan<byte> text) => text.Slice(Start, Length);
}
