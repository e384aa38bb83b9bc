using Tsdb.Model.Labels;

namespace Tsdb.Client.Writing;

/// <summary>Finds the encoded series of a write, without allocating if it is known. Not thread-safe.</summary>
/// <param name="database">The database that the client is limited to; null for none.</param>
internal sealed class SeriesCache(string? database)
{
    private const int MaxBytes = 64 << 20;
    private const int BytesPerEntry = 128; // object headers and the table slot

    private readonly Dictionary<LabelSet, EncodedSeries> _series = [];
    private readonly HashSet<Spelling> _spellings = new(new SpellingComparer());
    private Spelling? _last;
    private long _bytes;

    /// <summary>Returns the series of a metric name and labels in any order.</summary>
    /// <exception cref="ArgumentException">A name is empty or duplicated, or a string is null.</exception>
    public EncodedSeries Get(string metric, ReadOnlySpan<(string Name, string Value)> labels)
    {
        // Programs tend to write their series in the same order, with the same string instances: a correct guess compares only references.
        var key = new Key(metric, labels);
        if (_last?.Next is not { } found || !found.Key.Matches(key))
        {
            found = _spellings.GetAlternateLookup<Key>().TryGetValue(key, out Spelling? known) ? known : Add(key);
            _last?.Next = found;
        }

        _last = found;
        return found.Series;
    }

    /// <summary>Returns the series of a label set. All spellings share it, which keeps the samples of a series in write order.</summary>
    public EncodedSeries Get(LabelSet labels)
    {
        if (!_series.TryGetValue(labels, out EncodedSeries? series))
        {
            series = new EncodedSeries(labels, database);
            Reserve(labels.Canonical.Length + series.Prefix.Length);
            _series.Add(labels, series);
        }

        return series;
    }

    private Spelling Add(Key key)
    {
        LabelSet labels = ApiArguments.Series(key.Metric, key.Labels);
        Reserve((labels.Canonical.Length * sizeof(char)) + (key.Labels.Length * 2 * IntPtr.Size));
        var spelling = new Spelling(key.Metric, key.Labels.ToArray(), Get(labels));
        _spellings.Add(spelling);
        return spelling;
    }

    private void Reserve(int bytes)
    {
        if (_bytes > MaxBytes)
        {
            _series.Clear();
            _spellings.Clear();
            (_last, _bytes) = (null, 0);
        }

        _bytes += bytes + BytesPerEntry;
    }

    private readonly ref struct Key(string metric, ReadOnlySpan<(string Name, string Value)> labels)
    {
        public string Metric { get; } = metric;

        public ReadOnlySpan<(string Name, string Value)> Labels { get; } = labels;

        public bool Matches(Key other)
        {
            bool isEqual = Metric == other.Metric && Labels.Length == other.Labels.Length;
            for (int i = 0; isEqual && i < Labels.Length; i++)
            {
                isEqual = Labels[i].Value == other.Labels[i].Value && Labels[i].Name == other.Labels[i].Name;
            }

            return isEqual;
        }

        // Label names rarely distinguish the series of a metric, so they are not hashed.
        public int Hash()
        {
            var hash = new HashCode();
            hash.Add(Metric);
            foreach ((_, string value) in Labels)
            {
                hash.Add(value);
            }

            return hash.ToHashCode();
        }
    }

    /// <summary>The strings of a series, as a caller passes them.</summary>
    private sealed class Spelling(string metric, (string Name, string Value)[] labels, EncodedSeries series)
    {
        public Key Key => new(metric, labels);

        public EncodedSeries Series => series;

        /// <summary>The spelling that followed this one last time.</summary>
        public Spelling? Next { get; set; }
    }

    private sealed class SpellingComparer : IEqualityComparer<Spelling>, IAlternateEqualityComparer<Key, Spelling>
    {
        public bool Equals(Spelling? x, Spelling? y) => x!.Key.Matches(y!.Key);

        public int GetHashCode(Spelling obj) => obj.Key.Hash();

        public bool Equals(Key alternate, Spelling other) => alternate.Matches(other.Key);

        public int GetHashCode(Key alternate) => alternate.Hash();

        public Spelling Create(Key alternate) => throw new NotSupportedException("Only lookups use a key.");
    }
}
