using System.Buffers;
using System.Text;
using Tsdb.Model.Labels;
using Tsdb.Query.Errors;
using Tsdb.Query.Evaluation;

namespace Tsdb.Query.Functions.Relabeling;

/// <summary>Computes a new value for one label from the labels of a series. Used by one thread.</summary>
internal abstract class LabelRule
{
    private readonly byte[] _target;
    private readonly LabelSetBuilder _builder = new();
    private readonly ArrayBufferWriter<byte> _value = new();

    /// <summary>Creates a rule for a label.</summary>
    /// <param name="function">The function's name, for error messages.</param>
    /// <param name="target">The label's name.</param>
    /// <exception cref="QueryExecutionException">The name is empty or was not UTF-8.</exception>
    protected LabelRule(string function, string target)
    {
        // The parser decodes invalid UTF-8 as U+FFFD.
        if (target.Length == 0 || target.Contains('\uFFFD'))
        {
            throw new QueryExecutionException($"invalid destination label name in {function}(): {target}");
        }

        _target = Encoding.UTF8.GetBytes(target);
    }

    /// <summary>True when the rule sets the metric name, which then is not dropped at the end of the query.</summary>
    public bool SetsMetricName => _target.AsSpan().SequenceEqual(LabelNames.MetricNameUtf8);

    /// <summary>Sets the label, or removes it when its new value is empty.</summary>
    /// <returns>False if the rule does not apply; the labels are then unchanged.</returns>
    public bool TryApply(LabelBuffer labels)
    {
        _value.ResetWrittenCount();
        if (!TryWriteValue(labels.Span, _value))
        {
            return false;
        }

        _builder.Clear();
        ReadOnlySpan<byte> rest = labels.Span;
        while (!rest.IsEmpty)
        {
            LabelView label = CanonicalLabels.TakeFirst(ref rest);
            if (!label.Name.SequenceEqual(_target))
            {
                _builder.AddTrusted(label.Name, label.Value);
            }
        }

        _builder.AddTrusted(_target, _value.WrittenSpan);
        _builder.TryBuildCanonical(out ReadOnlySpan<byte> canonical, out _);
        labels.Set(canonical);
        return true;
    }

    /// <summary>Writes the label's new value in UTF-8. Returns false to leave the labels unchanged.</summary>
    protected abstract bool TryWriteValue(ReadOnlySpan<byte> canonical, IBufferWriter<byte> value);
}
