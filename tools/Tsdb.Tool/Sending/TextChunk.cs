using System.Buffers;

namespace Tsdb.Tool.Sending;

/// <summary>Complete lines in pooled memory. The sender disposes the chunk.</summary>
internal sealed class TextChunk : IDisposable
{
    private readonly byte[] _rented;
    private readonly int _length;

    private TextChunk(byte[] rented, int length, int lineCount, long sampleCount)
    {
        _rented = rented;
        _length = length;
        LineCount = lineCount;
        SampleCount = sampleCount;
    }

    public ReadOnlyMemory<byte> Text => _rented.AsMemory(0, _length);

    /// <summary>Lines in it.</summary>
    public int LineCount { get; }

    /// <summary>The number of samples; 0 if not counted.</summary>
    public long SampleCount { get; }

    /// <summary>Where it comes from; null for lines that were made here.</summary>
    public ChunkOrigin? Origin { get; set; }

    /// <summary>Why lines of the file were left out of it when they were converted.</summary>
    public IReadOnlyList<string> Errors { get; set; } = [];

    /// <summary>Called when the chunk is acknowledged; may be null.</summary>
    public Action? OnAcknowledged { get; set; }

    /// <summary>Copies text into a chunk, after an optional prefix.</summary>
    public static TextChunk Copy(ReadOnlySpan<byte> text, int lineCount, long sampleCount, ReadOnlySpan<byte> prefix = default)
    {
        byte[] rented = ArrayPool<byte>.Shared.Rent(prefix.Length + text.Length);
        prefix.CopyTo(rented);
        text.CopyTo(rented.AsSpan(prefix.Length));
        return new TextChunk(rented, prefix.Length + text.Length, lineCount, sampleCount);
    }

    public void Dispose() => ArrayPool<byte>.Shared.Return(_rented);
}
