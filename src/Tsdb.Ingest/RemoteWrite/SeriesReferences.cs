using Tsdb.Ingest.Protobuf;

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>The label references, metadata and element counts of one series in a 2.0 message. Not thread-safe; reused.</summary>
/// <remarks>TimeSeries fields: 1 label references, 2 sample, 3 histogram, 4 exemplar, 5 metadata.</remarks>
internal sealed class SeriesReferences
{
    /// <summary>Field 1, label references, packed.</summary>
    public const uint PackedReferencesTag = (1 << 3) | 2;

    /// <summary>Field 2, a sample.</summary>
    public const uint SampleTag = (2 << 3) | 2;

    /// <summary>Field 3, a histogram.</summary>
    public const uint HistogramTag = (3 << 3) | 2;

    /// <summary>Field 4, an exemplar.</summary>
    public const uint ExemplarTag = (4 << 3) | 2;

    private const uint ReferenceTag = 1 << 3;
    private const uint MetadataTag = (5 << 3) | 2;
    private const uint MetadataTypeTag = 1 << 3;
    private const uint MetadataHelpTag = 3 << 3;
    private const uint MetadataUnitTag = 4 << 3;

    private readonly uint[] _references;

    /// <summary>Allocates capacity for <paramref name="maxLabels"/> labels. Further references are only counted.</summary>
    public SeriesReferences(int maxLabels) => _references = new uint[2 * maxLabels];

    /// <summary>How many references there are: a name's and a value's for each label.</summary>
    public int Count { get; private set; }

    /// <summary>How many samples there are.</summary>
    public int SampleCount { get; private set; }

    /// <summary>How many histograms there are.</summary>
    public int HistogramCount { get; private set; }

    /// <summary>How many exemplars there are.</summary>
    public int ExemplarCount { get; private set; }

    /// <summary>The metadata; all 0 when there is none.</summary>
    public MetadataReferences Metadata { get; private set; }

    /// <summary>True if the references exceed the capacity.</summary>
    public bool IsTruncated => Count > _references.Length;

    /// <summary>The references, up to the capacity.</summary>
    public ReadOnlySpan<uint> References => _references.AsSpan(0, Math.Min(Count, _references.Length));

    /// <summary>Reads a series; false when it is malformed.</summary>
    public bool TryRead(ReadOnlySpan<byte> series)
    {
        Count = 0;
        SampleCount = 0;
        HistogramCount = 0;
        ExemplarCount = 0;
        Metadata = default;
        var reader = new ProtobufReader(series);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            isRead = reader.TryReadTag(out uint tag) && tag switch
            {
                PackedReferencesTag => reader.TryReadBytes(out ReadOnlySpan<byte> packed) && TryTakePacked(packed),
                ReferenceTag => reader.TryReadVarint(out ulong reference) && TryTake(reference),
                MetadataTag => reader.TryReadBytes(out ReadOnlySpan<byte> metadata) && TryTakeMetadata(metadata),
                _ => reader.TrySkip(tag),
            };
            SampleCount += tag == SampleTag ? 1 : 0;
            HistogramCount += tag == HistogramTag ? 1 : 0;
            ExemplarCount += tag == ExemplarTag ? 1 : 0;
        }

        return isRead;
    }

    private bool TryTakePacked(ReadOnlySpan<byte> packed)
    {
        var reader = new ProtobufReader(packed);
        while (!reader.IsAtEnd)
        {
            if (!reader.TryReadVarint(out ulong reference) || !TryTake(reference))
            {
                return false;
            }
        }

        return true;
    }

    private bool TryTake(ulong reference)
    {
        if (Count < _references.Length)
        {
            _references[Count] = (uint)reference; // a uint32 field uses only the low 32 bits
        }

        Count++;
        return true;
    }

    private bool TryTakeMetadata(ReadOnlySpan<byte> metadata)
    {
        ulong type = 0, help = 0, unit = 0;
        var reader = new ProtobufReader(metadata);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            isRead = reader.TryReadTag(out uint tag) && tag switch
            {
                MetadataTypeTag => reader.TryReadVarint(out type),
                MetadataHelpTag => reader.TryReadVarint(out help),
                MetadataUnitTag => reader.TryReadVarint(out unit),
                _ => reader.TrySkip(tag),
            };
        }

        Metadata = new MetadataReferences((uint)type, (uint)help, (uint)unit);
        return isRead;
    }
}
