using System.Collections.Concurrent;
using Tsdb.Model.Metadata;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Monitoring.Scraping;

/// <summary>The metric families of one target. A scrape that repeats them only compares them. Only <see cref="List"/> is thread-safe.</summary>
/// <param name="shared">The families of all targets of the job, by name, so that each text is held once.</param>
internal sealed class TargetMetadata(ConcurrentDictionary<string, TargetMetadata.Family> shared)
{
    private const int MaxFamilies = 100_000; // of a target, and shared
    private const int MaxBytes = 16 << 10; // of one

    private volatile Family[] _families = [];
    private List<Family>? _changed; // the families of the current scrape, once they differ
    private int _count;

    public int Count => _families.Length;

    public IEnumerable<MetricMetadata> List() => _families.Select(family =>
        new MetricMetadata(Text.UTF8.GetString(family.Name), family.Type, Text.UTF8.GetString(family.Help), Text.UTF8.GetString(family.Unit)));

    /// <summary>Starts a scrape.</summary>
    public void Begin() => (_changed, _count) = (null, 0);

    /// <summary>Adds the next family of the scrape.</summary>
    public void Add(ReadOnlySpan<byte> name, MetricType type, ReadOnlySpan<byte> help, ReadOnlySpan<byte> unit)
    {
        if (_changed is null && _count < _families.Length && _families[_count].Is(name, type, help, unit))
        {
            _count++;
        }
        else if ((_changed ??= [.. _families.Take(_count)]).Count < MaxFamilies && name.Length + help.Length + unit.Length <= MaxBytes)
        {
            string key = Text.UTF8.GetString(name);
            _changed.Add(shared.TryGetValue(key, out Family? known) && known.Is(name, type, help, unit)
                ? known
                : shared[key] = new Family(name.ToArray(), type, help.ToArray(), unit.ToArray()));
        }
    }

    /// <summary>Ends a successful scrape, and returns true if it has passed changes to the store.</summary>
    public bool Commit(IMetadataStore store)
    {
        if (_changed is not { } changed)
        {
            _families = _count == _families.Length ? _families : _families[.._count];
            return false;
        }

        if (shared.Count > MaxFamilies)
        {
            shared.Clear();
        }

        changed.ForEach(family => store.Set(family.Name, family.Type, family.Help, family.Unit));
        (_families, _changed) = ([.. changed], null);
        return true;
    }

    internal sealed record Family(byte[] Name, MetricType Type, byte[] Help, byte[] Unit)
    {
        public bool Is(ReadOnlySpan<byte> name, MetricType type, ReadOnlySpan<byte> help, ReadOnlySpan<byte> unit) =>
            type == Type && name.SequenceEqual(Name) && help.SequenceEqual(Help) && unit.SequenceEqual(Unit);
    }
}
