using Tsdb.Model.Labels;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>
/// The test oracle: the values that each series may have at each timestamp, given acknowledged and indeterminate changes. Safe for concurrent use.
/// </summary>
internal sealed class Ledger
{
    private readonly Lock _gate = new(); // guards the dictionaries
    private readonly Dictionary<(LabelSet Series, long TimestampNs), HashSet<double?>> _possible = []; // null: no sample
    private readonly Dictionary<(LabelSet Series, long TimestampNs), string> _history = [];

    /// <summary>The number of acknowledged requests.</summary>
    public int Acknowledged { get; private set; }

    /// <summary>Records a write or deletion before it is sent. From then on, both the old and the new values are valid.</summary>
    public void Begin(IReadOnlyCollection<Change> changes)
    {
        lock (_gate)
        {
            foreach (Change change in changes)
            {
                if (!_possible.TryGetValue((change.Series, change.TimestampNs), out HashSet<double?>? values))
                {
                    _possible.Add((change.Series, change.TimestampNs), values = [null]);
                }

                values.Add(change.Value);
            }
        }
    }

    /// <summary>Records the acknowledgement. From then on, only the new values are valid.</summary>
    /// <param name="changes">The acknowledged changes.</param>
    /// <param name="source">The server and time, for failure messages.</param>
    public void Acknowledge(IReadOnlyCollection<Change> changes, string source)
    {
        lock (_gate)
        {
            Acknowledged++;
            foreach (Change change in changes)
            {
                (LabelSet, long) key = (change.Series, change.TimestampNs);
                _possible[key] = [change.Value];
                _history[key] = $"{_history.GetValueOrDefault(key)}; {Format(change.Value)} {source}";
            }
        }
    }

    /// <summary>Checks a server's samples and returns the violations.</summary>
    /// <param name="found">The samples.</param>
    /// <param name="series">The series that were read; null for all.</param>
    public IReadOnlyList<string> Check(Dictionary<(LabelSet Series, long TimestampNs), double> found, LabelSet[]? series = null)
    {
        lock (_gate)
        {
            return
            [
                .. _possible.Where(entry => series?.Contains(entry.Key.Series) != false && !entry.Value.Contains(ValueOf(entry.Key)))
                    .Select(entry => $"{entry.Key.Series} at {entry.Key.TimestampNs / 1_000_000_000} s: has {Format(ValueOf(entry.Key))}, "
                        + $"should have {string.Join(" or ", entry.Value.Select(Format))}{_history.GetValueOrDefault(entry.Key)}"),
                .. found.Keys.Except(_possible.Keys).Select(unexpected => $"{unexpected.Item1}: the sample at {unexpected.Item2} was never written"),
            ];
        }

        double? ValueOf((LabelSet, long) key) => found.TryGetValue(key, out double value) ? value : null;
    }

    private static string Format(double? value) => value is null ? "no sample" : $"{value}";

    /// <summary>The write or deletion of one sample.</summary>
    /// <param name="Series">The series.</param>
    /// <param name="TimestampNs">The timestamp.</param>
    /// <param name="Value">The value; null for a deletion.</param>
    public readonly record struct Change(LabelSet Series, long TimestampNs, double? Value);
}
