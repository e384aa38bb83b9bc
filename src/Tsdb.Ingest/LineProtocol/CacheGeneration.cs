using System.IO.Hashing;
using System.Runtime.InteropServices;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>
/// One generation of <see cref="SeriesKeyCache"/>: prefixes, their shared templates, and fields that fit no template. Reads are lock-free; the cache serializes
/// writers.
/// </summary>
internal sealed class CacheGeneration : ICacheGeneration
{
    private const int MaxTemplates = 4096;
    private const int MaxTemplateBytes = 16 << 10;
    private const int MaxTemplateFields = 1024;
    private const int GroupHeaderBytes = 16; // id u64, template i64

    private readonly KeyTable _groups = new();
    private readonly KeyTable _looseFields = new();
    private readonly KeyTable _templateIndexes = new();
    private volatile FieldTemplate[] _templates = [FieldTemplate.Empty];
    private long _templateBytes;

    /// <summary>Memory held, in bytes.</summary>
    public long SizeBytes => _groups.SizeBytes + _looseFields.SizeBytes + _templateIndexes.SizeBytes + _templateBytes;

    /// <summary>Finds the group of a prefix, and its table position.</summary>
    public bool TryFindGroup(KeyDigest prefix, out SeriesGroup group, out uint position)
    {
        bool isFound = _groups.TryFind(prefix, out ReadOnlySpan<byte> payload, out position);
        group = isFound ? GroupOf(payload) : SeriesGroup.None;
        return isFound;
    }

    /// <summary>Prepares to find the groups of some prefixes.</summary>
    public void PrefetchGroups(ReadOnlySpan<KeyDigest> prefixes) => _groups.Prefetch(prefixes);

    /// <summary>
    /// Matches the predicted next group, if <paramref name="text"/> starts with its prefix and a space. On a mismatch, the position is undefined.
    /// </summary>
    public bool TryMatchGroup(scoped ref uint position, ReadOnlySpan<byte> text, CacheScope scope, out int prefixLength, out SeriesGroup group)
    {
        bool isMatch = _groups.TryMatch(ref position, text, scope.Hash, (byte)' ', out prefixLength, out ReadOnlySpan<byte> payload);
        group = isMatch ? GroupOf(payload) : SeriesGroup.None;
        return isMatch;
    }

    /// <summary>Adds the group of a new prefix.</summary>
    public void AddGroup(KeyDigest prefix, SeriesGroup group)
    {
        // Without a template, all of the group's fields are stored individually.
        int template = Intern(group.Template);
        ReadOnlySpan<byte> handles = template == 0 ? [] : MemoryMarshal.AsBytes(group.Handles);
        Span<byte> payload = stackalloc byte[GroupHeaderBytes + handles.Length];
        MemoryMarshal.Write(payload, group.Id);
        MemoryMarshal.Write(payload[8..], (long)template);
        handles.CopyTo(payload[GroupHeaderBytes..]);
        _groups.Add(prefix, payload);
    }

    /// <summary>Finds the series of a field that its group's template lacks.</summary>
    public bool TryFindField(ulong hash, ReadOnlySpan<byte> groupId, ReadOnlySpan<byte> key, out SeriesHandle handle)
    {
        bool isFound = _looseFields.TryFind(hash, groupId, key, out ReadOnlySpan<byte> payload, out _);
        handle = isFound ? MemoryMarshal.Read<SeriesHandle>(payload) : default;
        return isFound;
    }

    /// <summary>Adds a new field that is not in its group's template.</summary>
    public void AddField(ulong hash, ReadOnlySpan<byte> groupId, ReadOnlySpan<byte> key, SeriesHandle handle)
    {
        ReadOnlySpan<byte> payload = MemoryMarshal.AsBytes(new ReadOnlySpan<SeriesHandle>(in handle));
        if (KeyTable.Fits(groupId.Length + key.Length, payload.Length))
        {
            _looseFields.Add(hash, groupId, key, payload);
        }
    }

    private SeriesGroup GroupOf(ReadOnlySpan<byte> payload)
    {
        ulong id = MemoryMarshal.Read<ulong>(payload);
        FieldTemplate template = _templates[MemoryMarshal.Read<long>(payload[8..])];
        return new SeriesGroup(id, template, MemoryMarshal.Cast<byte, SeriesHandle>(payload[GroupHeaderBytes..]));
    }

    // Returns the index of an equal template, adding it if needed; 0 (the empty template) if a limit is exceeded.
    private int Intern(FieldTemplate template)
    {
        FieldTemplate[] templates = _templates;
        if (template.Count is 0 or > MaxTemplateFields || template.Keys.Length > MaxTemplateBytes)
        {
            return 0;
        }

        ReadOnlySpan<byte> kinds = MemoryMarshal.AsBytes(template.Kinds);
        ulong hash = XxHash3.HashToUInt64(template.Keys, (long)XxHash3.HashToUInt64(kinds));
        if (_templateIndexes.TryFind(hash, template.Keys, kinds, out ReadOnlySpan<byte> payload, out _))
        {
            return MemoryMarshal.Read<int>(payload);
        }

        if (templates.Length == MaxTemplates)
        {
            return 0;
        }

        int index = templates.Length;
        _templates = [.. templates, template];
        _templateBytes += template.Keys.Length + (template.Count * sizeof(int));
        _templateIndexes.Add(hash, template.Keys, kinds, MemoryMarshal.AsBytes(new ReadOnlySpan<int>(in index)));
        return index;
    }
}
