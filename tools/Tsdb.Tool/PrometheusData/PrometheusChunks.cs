using System.Buffers.Binary;
using System.Globalization;
using Tsdb.Model.Files;

namespace Tsdb.Tool.PrometheusData;

/// <summary>The files in a block's <c>chunks</c> directory. Not thread-safe; the caller must dispose it.</summary>
/// <remarks>A chunk: uvarint length, encoding, data, CRC-32C of the last two (prometheus/prometheus, <c>tsdb/docs/format/chunks.md</c>).</remarks>
internal sealed class PrometheusChunks : IDisposable
{
    private const uint Magic = 0x85BD40DD;
    private const int HeaderBytes = 8;
    private const int LikelyBytes = 1024;
    private const int MaxChunkBytes = 64 << 20; // far above Prometheus' chunk sizes; bounds the allocation for a corrupt length

    private readonly string _directory;
    private readonly DamageLog _damages;
    private readonly Dictionary<uint, IReadableFile?> _segments = []; // by file number; null if unusable (already reported)
    private byte[] _buffer = new byte[LikelyBytes];

    public PrometheusChunks(IFileSystem files, string directory, DamageLog damages)
    {
        _directory = directory;
        _damages = damages;
        if (!files.DirectoryExists(directory))
        {
            return; // a block without samples has none; missing chunks are reported when read
        }

        Span<byte> header = stackalloc byte[HeaderBytes];
        foreach (string name in files.List(directory))
        {
            if (!uint.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out uint number))
            {
                continue;
            }

            IReadableFile file = files.OpenForReading(Path.Combine(directory, name));
            bool isIntact = file.Read(0, header) == HeaderBytes && BinaryPrimitives.ReadUInt32BigEndian(header) == Magic && header[4] == 1;
            if (!isIntact)
            {
                damages.Add(file.Path, 0, "invalid chunk file header (expected version 1); skipping its chunks");
                file.Dispose();
            }

            _segments[number] = isIntact ? file : null;
        }
    }

    /// <summary>Adds the samples of a chunk, or reports it as corrupt.</summary>
    public void Read(ulong reference, SampleSeries samples)
    {
        uint number = (uint)(reference >> 32) + 1;
        if (!_segments.TryGetValue(number, out IReadableFile? file))
        {
            string name = number.ToString("D6", CultureInfo.InvariantCulture);
            _damages.Add(Path.Combine(_directory, name), (uint)reference, "the file is missing; skipping its chunks");
        }
        else if (file is not null && ReadFrom(file, (uint)reference, samples) is { } fault)
        {
            _damages.Add(file.Path, (uint)reference, fault + "; skipping the chunk");
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (IReadableFile? segment in _segments.Values)
        {
            segment?.Dispose();
        }
    }

    private string? ReadFrom(IReadableFile file, uint offset, SampleSeries samples)
    {
        ReadOnlySpan<byte> read = _buffer.AsSpan(0, file.Read(offset, _buffer));
        var head = new FieldReader(read);
        ulong length = head.Uvarint();
        if (head.IsBad || length > MaxChunkBytes)
        {
            return "invalid chunk length";
        }

        int start = read.Length - head.Left;
        int needed = start + 1 + (int)length + sizeof(uint);
        if (needed > _buffer.Length)
        {
            _buffer = new byte[needed];
            read = _buffer.AsSpan(0, file.Read(offset, _buffer));
        }

        if (!WholeFile.TryChecked(read[Math.Min(start, read.Length)..], length + 1, out ReadOnlySpan<byte> chunk))
        {
            return "chunk checksum mismatch";
        }

        int before = samples.Count;
        string? fault = ChunkReader.Read(chunk[0], chunk[1..], samples, file.Path, offset);
        if (fault is not null)
        {
            samples.RemoveFrom(before, long.MaxValue, []);
        }

        return fault;
    }
}
