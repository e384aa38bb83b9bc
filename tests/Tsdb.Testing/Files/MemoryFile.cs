namespace Tsdb.Testing.Files;

/// <summary>An in-memory file, with its current and its synced content. Guarded by the file system's lock.</summary>
internal sealed class MemoryFile
{
    private const int SectorBytes = 512; // the unit of atomic disk writes

    private readonly List<(int Start, int End)> _unsynced = [];
    private byte[] _bytes = [];
    private byte[] _syncedBytes = [];
    private int _syncedLength;

    // Copy-on-write: a crash image shares its arrays with the original file.
    private bool _areBytesShared;
    private bool _areSyncedBytesShared;

    /// <summary>The open handles and mappings.</summary>
    public List<MemoryFileHandle> Handles { get; } = [];

    /// <summary>The number of hard links.</summary>
    public int LinkCount { get; set; } = 1;

    /// <summary>The current length.</summary>
    public int Length { get; private set; }

    /// <summary>The current content.</summary>
    public ReadOnlySpan<byte> Bytes => _bytes.AsSpan(0, Length);

    public void Write(long offsetBytes, ReadOnlySpan<byte> bytes)
    {
        int start = checked((int)offsetBytes);
        int end = checked(start + bytes.Length);
        MakeWritable(ref _bytes, ref _areBytesShared, end);
        bytes.CopyTo(_bytes.AsSpan(start));
        Length = Math.Max(Length, end);
        _unsynced.Add((start, end));
    }

    public void SetLength(long lengthBytes)
    {
        int length = checked((int)lengthBytes);
        MakeWritable(ref _bytes, ref _areBytesShared, length);
        if (length < Length)
        {
            _bytes.AsSpan(length, Length - length).Clear();
        }

        _unsynced.Add((Math.Min(length, Length), Math.Max(length, Length)));
        Length = length;
    }

    public void Sync()
    {
        if (_unsynced.Count == 0)
        {
            return;
        }

        MakeWritable(ref _syncedBytes, ref _areSyncedBytesShared, Length);
        foreach ((int start, int end) in _unsynced)
        {
            CopySector(_bytes, _syncedBytes, start, end);
        }

        _unsynced.Clear();
        _syncedLength = Length;
    }

    /// <summary>Returns the file that a crash would leave.</summary>
    public MemoryFile Survive(CrashSurvivors survivors, Random random)
    {
        if (survivors == CrashSurvivors.Everything)
        {
            _areBytesShared = true;
            return Sharing(_bytes, Length);
        }

        int length = survivors == CrashSurvivors.AnyMix && random.Next(2) != 0 ? Length : _syncedLength;
        if (survivors != CrashSurvivors.AnyMix || _unsynced.Count == 0)
        {
            _areSyncedBytesShared = true;
            return Sharing(_syncedBytes, length);
        }

        byte[] bytes = new byte[length];
        CopySector(_syncedBytes, bytes, 0, length);
        foreach ((int start, int end) in _unsynced)
        {
            for (int sector = start; sector < end; sector = (sector / SectorBytes * SectorBytes) + SectorBytes)
            {
                if (random.Next(2) == 0)
                {
                    CopySector(_bytes, bytes, sector, Math.Min(end, (sector / SectorBytes * SectorBytes) + SectorBytes));
                }
            }
        }

        return Sharing(bytes, length);
    }

    // The array must contain only zeros beyond the length.
    private static MemoryFile Sharing(byte[] bytes, int length) =>
        new() { _bytes = bytes, Length = length, _areBytesShared = true, _syncedBytes = bytes, _syncedLength = length, _areSyncedBytesShared = true };

    private static void CopySector(byte[] from, byte[] to, int start, int end)
    {
        // If the file was truncated after these bytes were written, they may be beyond the end of either array.
        int limit = Math.Min(end, Math.Min(from.Length, to.Length));
        if (start < limit)
        {
            from.AsSpan(start, limit - start).CopyTo(to.AsSpan(start));
        }
    }

    private static void MakeWritable(ref byte[] bytes, ref bool isShared, int length)
    {
        if (length > bytes.Length)
        {
            Array.Resize(ref bytes, Math.Max(length, bytes.Length * 2));
        }
        else if (isShared)
        {
            bytes = [.. bytes];
        }

        isShared = false;
    }
}
