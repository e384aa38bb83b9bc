using Tsdb.Model.Labels;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>What clients were told: which sample each series has at each time, or which ones it may have where nobody knows. Safe for concurrent use.</summary>
internal sealed class Ledger
{
    private readonly Lock _gate = new(); // guards the dictionary
    private readonly Dictionary<(LabelSet Series, long TimestampNs), HashSet<double?>> _possible = []; // null: no sample
    private readonly Dictionary<(LabelSet Series, long TimestampNs), string> _history = [];

    /// <summary>Changes that were acknowledged.</summary>
    public int Acknowledged { get; private set; }

    /// <summary>Samples are about to be written or deleted: from now on they may be so.</summary>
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

    /// <summary>They are.</summary>
    /// <param name="changes">The same changes.</param>
    /// <param name="how">Who said so, and when.</param>
    public void Acknowledge(IReadOnlyCollection<Change> changes, string how)
    {
        lock (_gate)
        {
            Acknowledged++;
            foreach (Change change in changes)
            {
                (LabelSet, long) key = (change.Series, change.TimestampNs);
                _possible[key] = [change.Value];
                _history[key] = $"{_history.GetValueOrDefault(key)}; {Show(change.Value)} {how}";
            }
        }
    }

    /// <summary>Lists what is wrong with the samples of a server.</summary>
    /// <param name="found">The samples.</param>
    /// <param name="series">The series that were read; null for all.</param>
    public IReadOnlyList<string> Check(Dictionary<(LabelSet Series, long TimestampNs), double> found, LabelSet[]? series = null)
    {
        lock (_gate)
        {
            return
            [
                .. _possible.Where(entry => series?.Contains(entry.Key.Series) != false && !entry.Value.Contains(ValueOf(entry.Key)))
                    .Select(entry => $"{entry.Key.Series} at {entry.Key.TimestampNs / 1_000_000_000} s: has {Show(ValueOf(entry.Key))}, "
                        + $"should have {string.Join(" or ", entry.Value.Select(Show))}{_history.GetValueOrDefault(entry.Key)}"),
                .. found.Keys.Except(_possible.Keys).Select(invented => $"{invented.Item1}: the sample at {invented.Item2} was never written"),
            ];
        }

        double? ValueOf((LabelSet, long) key) => found.TryGetValue(key, out double value) ? value : null;
    }

    private static string Show(double? value) => value is null ? "no sample" : $"{value}";

    /// <summary>A sample that is written, or deleted.</summary>
    /// <param name="Series">Its series.</param>
    /// <param name="TimestampNs">Its time.</param>
    /// <param name="Value">Its value; null: it is deleted.</param>
    public readonly record struct Change(LabelSet Series, long TimestampNs, double? Value);
}
