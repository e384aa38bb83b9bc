using Tsdb.Model.Errors;
using Tsdb.Model.Files;

namespace Tsdb.Storage.Blocks.Format;

/// <summary>
/// A block's file, mapped and checked: header, footer, and the checksum of every section that has one (see <see cref="BlockFileFormat"/>).
/// </summary>
/// <remarks>Safe for concurrent use until disposed.</remarks>
internal sealed unsafe class BlockFile : IDisposable
{
    private readonly IReadableFile _file;
    private readonly IMappedFile _map;
    private readonly BlockFrame _frame;
    private readonly SectionEntry[] _sections = [];
    private long _lostPages; // of this file, at the last verification
    private long _allLostPages; // of all files, at the last verification

    private BlockFile(IReadableFile file, IMappedFile map, string path)
    {
        _file = file;
        _map = map;
        _allLostPages = LostPages.Count;
        _frame = new BlockFrame(map, path);
    }

    private BlockFile(IReadableFile file, IMappedFile map, ulong magic, BlockId id, Action<CorruptionException>? onDispensable)
        : this(file, map, file.Path)
    {
        _frame.CheckHeader(magic, id);
        _sections = [.. _frame.ReadFooter(magic).Where(entry => IsIntact(entry, onDispensable))];
    }

    /// <summary>The file's path.</summary>
    public string Path => _frame.Path;

    /// <summary>The file's length.</summary>
    public long LengthBytes => _frame.LengthBytes;

    /// <summary>Maps and checks a file.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="path">The file.</param>
    /// <param name="magic">The expected magic number at the start and end.</param>
    /// <param name="id">The block it must belong to.</param>
    /// <param name="lengthBytes">The length according to <c>meta.json</c>; null if unknown.</param>
    /// <param name="onDispensable">Called for each corrupt nonessential section, which is then treated as absent. If null, such corruption throws.</param>
    /// <exception cref="CorruptionException">The file is missing or corrupt.</exception>
    /// <exception cref="DataFolderException">The file is of a newer version.</exception>
    public static BlockFile Open(
        IFileSystem files, string path, ulong magic, BlockId id, long? lengthBytes, Action<CorruptionException>? onDispensable = null)
    {
        if (!files.FileExists(path))
        {
            throw new CorruptionException(path, 0, "the file is missing");
        }

        IReadableFile file = files.OpenDamaged(path);
        IMappedFile? map = null;
        try
        {
            if (lengthBytes is { } expected && file.LengthBytes != expected)
            {
                throw new CorruptionException(
                    path, Math.Min(file.LengthBytes, expected), $"it has {file.LengthBytes} bytes; {BlockNames.Meta} records {expected}");
            }

            map = file.Map();
            return new BlockFile(file, map, magic, id, onDispensable);
        }
        catch
        {
            map?.Dispose();
            file.Dispose();
            throw;
        }
    }

    /// <summary>Maps downloaded chunks without checking the header and the footer, so that a missing part costs only its own chunks.</summary>
    /// <param name="file">The file, owned from now on.</param>
    /// <param name="origin">Its location in the tier, for messages.</param>
    public static BlockFile OpenDownloaded(IReadableFile file, string origin)
    {
        try
        {
            return new BlockFile(file, file.Map(), origin);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Returns the payload of a required section, at most 2 GiB long.</summary>
    public Section SectionOf(SectionType type)
    {
        SectionEntry entry = EntryOf(type);
        return entry.LengthBytes <= int.MaxValue
            ? new Section(_frame.PointerTo(entry.OffsetBytes, entry.LengthBytes), (int)entry.LengthBytes, Path, entry.OffsetBytes)
            : throw new CorruptionException(Path, entry.OffsetBytes, $"section {type} has {entry.LengthBytes} bytes, exceeding the maximum section size");
    }

    /// <summary>Returns true if a section of the type exists in a supported version.</summary>
    public bool Has(SectionType type) => Array.Exists(
        _sections, entry => entry.Type == type && entry.Version <= BlockFileFormat.VersionOf(type, BlockMeta.CurrentFormatVersion));

    /// <summary>Returns the location of a required section.</summary>
    public SectionEntry EntryOf(SectionType type)
    {
        foreach (SectionEntry entry in _sections)
        {
            if (entry.Type == type)
            {
                return entry;
            }
        }

        throw new CorruptionException(Path, LengthBytes, $"the footer lists no section {type}");
    }

    /// <summary>Call after reading sections: the data read is valid only if none of their pages was lost since they were verified.</summary>
    /// <exception cref="CorruptionException">A page was lost.</exception>
    public void Confirm()
    {
        if (LostPages.Count != Volatile.Read(ref _allLostPages))
        {
            CheckAgain();
        }
    }

    /// <inheritdoc cref="BlockFrame.PointerTo"/>
    public byte* PointerTo(long offsetBytes, long lengthBytes) => _frame.PointerTo(offsetBytes, lengthBytes);

    /// <summary>Starts rereading the whole file to verify it. The caller disposes the scan.</summary>
    /// <param name="onCorrupt">Called for each unreadable range.</param>
    public FileScan StartScan(Action<CorruptionException>? onCorrupt = null) => new(
        _file, onCorrupt is null ? null : (offsetBytes, endBytes) =>
            onCorrupt(new CorruptionException(Path, offsetBytes, $"disk read error up to byte {endBytes}")));

    /// <inheritdoc cref="IMappedFile.ReleasePages"/>
    public void ReleasePages() => _map.ReleasePages();

    /// <inheritdoc/>
    public void Dispose()
    {
        _map.Dispose();
        _file.Dispose();
    }

    private void CheckAgain()
    {
        long allLostPages = LostPages.Count;
        long lostPages = _map.LostPages;
        if (lostPages != Volatile.Read(ref _lostPages))
        {
            Array.ForEach(_sections, _frame.CheckSection);
        }

        Volatile.Write(ref _lostPages, lostPages);
        Volatile.Write(ref _allLostPages, allLostPages);
    }

    private bool IsIntact(SectionEntry entry, Action<CorruptionException>? onDispensable)
    {
        try
        {
            _frame.CheckSection(entry);
            return true;
        }
        catch (CorruptionException corruption) when (onDispensable is not null && BlockFileFormat.IsDispensable(entry.Type))
        {
            onDispensable(corruption);
            return false;
        }
    }
}
