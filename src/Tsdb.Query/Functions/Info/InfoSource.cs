using System.Text;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Query.Operators;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Functions.Info;

/// <summary>The info series and labels that an <c>info</c> call selects. Not thread-safe.</summary>
/// <remarks>
/// The call's second argument is a list of matchers, not a selector. Matchers on the name choose the info metrics: <c>target_info</c> by default, or any
/// matching name ending in <c>_info</c> if all are negative. The other matchers name the labels to add.
/// </remarks>
internal sealed class InfoSource
{
    /// <summary>The maximum number of values listed in a matcher; beyond it, matching costs more than it saves.</summary>
    private const int MaxListedValues = 500;

    private static readonly string[] IdentifyingLabels = ["instance", "job"];

    private readonly PlannedCall _call;
    private readonly List<LabelMatcher> _names;
    private readonly List<LabelMatcher> _labels;
    private readonly HashSet<string>[] _values = [.. IdentifyingLabels.Select(static _ => new HashSet<string>(StringComparer.Ordinal))];

    /// <summary>Reads the matchers of a call.</summary>
    public InfoSource(PlannedCall call)
    {
        _call = call;
        IReadOnlyList<LabelMatcher> conditions = call.Count > 1 ? ((VectorSelector)call[1]).Matchers : [];
        _names = [.. conditions.Where(static condition => condition.Name == LabelNames.MetricName)];
        _labels = [.. conditions.Where(static condition => condition.Name != LabelNames.MetricName)];
        if (_names.Count == 0)
        {
            _names.Add(new LabelMatcher(Model.Matching.MatchType.Equal, LabelNames.MetricName, "target_info"));
        }
        else if (_names.TrueForAll(static name => name.Type is Model.Matching.MatchType.NotEqual or Model.Matching.MatchType.NotMatches))
        {
            _names.Add(new LabelMatcher(Model.Matching.MatchType.Matches, LabelNames.MetricName, ".+_info"));
        }
    }

    /// <summary>True if series without an info series are dropped, because a matcher requires a non-empty label.</summary>
    public bool NeedsInfo => !_labels.TrueForAll(static condition => condition.MatchesEmpty);

    /// <summary>Returns true if an info label is requested. Without matchers, all are.</summary>
    public bool Includes(string label) => _labels.Count == 0 || _labels.Exists(condition => condition.Name == label);

    /// <summary>Returns true if the series belongs to an info metric.</summary>
    public bool IsInfoSeries(ReadOnlySpan<byte> labels)
    {
        foreach (LabelMatcher name in _names)
        {
            if (!name.Matches(CanonicalLabels.ValueOf(labels, LabelNames.MetricNameUtf8)))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Records the instance and job of a series for the info lookup.</summary>
    public void Want(ReadOnlySpan<byte> labels)
    {
        for (int i = 0; i < IdentifyingLabels.Length; i++)
        {
            ReadOnlySpan<byte> value = CanonicalLabels.ValueOf(labels, Encoding.UTF8.GetBytes(IdentifyingLabels[i]));
            if (!value.IsEmpty)
            {
                _values[i].Add(Encoding.UTF8.GetString(value));
            }
        }
    }

    /// <summary>Opens the info series for the recorded instances and jobs. Their values are their sample timestamps. The caller disposes the result.</summary>
    public VectorOperator Open()
    {
        if (Array.TrueForAll(_values, static values => values.Count == 0))
        {
            return new EmptyOperator(_call.Context, _call.Grid);
        }

        List<LabelMatcher> matchers = [.. _names, .. _labels];
        for (int i = 0; i < IdentifyingLabels.Length; i++)
        {
            if (_values[i].Count is > 0 and <= MaxListedValues)
            {
                matchers.Add(LabelMatcher.OneOf(IdentifyingLabels[i], _values[i]));
            }
        }

        return _call.Planner.InfoSeries(_call[0], matchers, _call.Grid);
    }
}
