using Tsdb.Model.Files;

namespace Tsdb.Tool.PrometheusData;

/// <summary>Reads a Prometheus block series by series. Not thread-safe; the caller must dispose it.</summary>
internal sealed class PrometheusBlock : ISeriesPart
{
    private readonly BlockIndex _index;
    private readonly PrometheusChunks _chunks;
    private readonly Dictionary<ulong, List<DeletedInterval>> _deleted;
    private IndexedSeries? _current;
    private int _next;

    private PrometheusBlock(PrometheusBlockMeta meta, BlockIndex index, PrometheusChunks chunks, Dictionary<ulong, List<DeletedInterval>> deleted)
    {
        Meta = meta;
        _index = index;
        _chunks = chunks;
        _deleted = deleted;
    }

    public PrometheusBlockMeta Meta { get; }

    /// <inheritdoc/>
    public byte[] Labels => _current!.Labels;

    /// <summary>Opens a block. If it is unreadable, reports that and returns null.</summary>
    public static PrometheusBlock? Open(IFileSystem files, string directory, DamageLog damages)
    {
        string indexPath = Path.Combine(directory, "index");
        if (!files.FileExists(indexPath))
        {
            damages.Add(indexPath, 0, "the file is missing; skipping the block");
            return null;
        }

        return BlockIndex.Open(files, indexPath, damages) is { } index
            ? new PrometheusBlock(
                PrometheusBlockMeta.Read(files, Path.Combine(directory, "meta.json"), damages),
                index,
                new PrometheusChunks(files, Path.Combine(directory, "chunks"), damages),
                PrometheusTombstones.Read(files, Path.Combine(directory, "tombstones"), damages))
            : null;
    }

    /// <inheritdoc/>
    public bool MoveNext()
    {
        do
        {
            _current = _next < _index.Count ? _index.Read(_next) : null;
            _next++;
        }
        while (_current is null && _next <= _index.Count);
        return _current is not null;
    }

    /// <inheritdoc/>
    public void Read(SampleSeries samples)
    {
        int before = samples.Count;
        foreach (ulong chunk in _current!.Chunks)
        {
            _chunks.Read(chunk, samples);
        }

        if (_deleted.TryGetValue(_current.Reference, out List<DeletedInterval>? intervals))
        {
            samples.RemoveFrom(before, long.MinValue, intervals);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _chunks.Dispose();
}
