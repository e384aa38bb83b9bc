using Tsdb.Model.Labels;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Labels;

namespace Tsdb.Query.Functions.Info;

/// <summary>The info series of one call of <c>info</c>, by metric, instance and job. Used by one thread.</summary>
internal sealed class InfoTable
{
    private static readonly LabelProjection Identity = new([LabelNames.MetricName, "instance", "job"], keepsListed: true);
    private static readonly LabelProjection Target = new(["instance", "job"], keepsListed: true);

    private const int BytesPerSeries = 40; // an array's header and a list's entry
    private readonly QueryBudget _budget;
    private readonly int _steps;
    private readonly LabelTable<InfoGroup> _groups;
    private readonly LabelTable<bool> _names;
    private readonly List<byte[]> _series = [];
    private readonly LabelBuffer _key = new();
    private readonly LabelBuffer _target = new();

    /// <summary>Creates an empty table that is charged to the budget.</summary>
    public InfoTable(QueryBudget budget, int steps)
    {
        _budget = budget;
        _steps = steps;
        _groups = new LabelTable<InfoGroup>(budget, InfoGroup.BytesOf(steps));
        _names = new LabelTable<bool>(budget, bytesPerValue: 0);
    }

    /// <summary>Adds an info series, whose values are the timestamps of its samples.</summary>
    /// <exception cref="Errors.QueryExecutionException">Two series of one metric, instance and job have a sample at the same time.</exception>
    public void Add(EvaluatedSeries series)
    {
        ReadOnlySpan<byte> labels = series.Labels.Span;
        ReadOnlySpan<byte> name = CanonicalLabels.ValueOf(labels, LabelNames.MetricNameUtf8);
        if (_names.IndexOf(name) < 0)
        {
            _names.Add(name, true);
        }

        Identity.Project(labels, _key);
        if (!_groups.TryGet(_key.Span, out InfoGroup? group))
        {
            group = new InfoGroup(_steps);
            _groups.Add(_key.Span, group);
        }

        _budget.Take(0, labels.Length + BytesPerSeries);
        _series.Add(labels.ToArray());
        int conflict = group.Offer(_series.Count - 1, series.Column);
        if (conflict >= 0)
        {
            // Sort by labels, because the arrival order can vary between queries.
            bool isOrdered = CanonicalLabels.Compare(_series[conflict], labels) <= 0;
            (string first, string second) = isOrdered ? (Text(conflict), Text(_series.Count - 1)) : (Text(_series.Count - 1), Text(conflict));
            throw new Errors.QueryExecutionException($"found duplicate series for info metric: existing {first}, new {second}");
        }
    }

    /// <summary>The groups of info series that describe a series, at most one per metric.</summary>
    public InfoGroup[] GroupsOf(ReadOnlySpan<byte> labels)
    {
        var groups = new List<InfoGroup>();
        Target.Project(labels, _target);
        for (int i = 0; i < _names.Count; i++)
        {
            _key.Clear();
            _key.Append(LabelNames.MetricNameUtf8, _names.LabelsAt(i));
            ReadOnlySpan<byte> rest = _target.Span;
            while (!rest.IsEmpty)
            {
                LabelView label = CanonicalLabels.TakeFirst(ref rest);
                _key.Append(label.Name, label.Value);
            }

            if (_groups.TryGet(_key.Span, out InfoGroup? group))
            {
                groups.Add(group);
            }
        }

        return [.. groups];
    }

    /// <summary>The labels of an info series.</summary>
    public ReadOnlySpan<byte> LabelsAt(int series) => _series[series];

    private string Text(int series) => LabelSet.FromTrusted(_series[series]).ToString();
}
