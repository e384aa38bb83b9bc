using System.Buffers;
using System.Text;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Query.Errors;

namespace Tsdb.Query.Functions.Relabeling;

/// <summary><c>label_replace</c>: if a label's whole value matches an expression, expands a template with the captured groups.</summary>
internal sealed class LabelReplaceRule : LabelRule
{
    private readonly byte[] _source;
    private readonly CapturingPattern _pattern;
    private readonly GroupTemplate _template;
    private readonly (int Start, int End)[] _groups;

    /// <summary>Creates the rule.</summary>
    /// <exception cref="QueryExecutionException">The regular expression is invalid.</exception>
    public LabelReplaceRule(string target, string template, string source, string pattern)
        : base("label_replace", target)
    {
        _source = Encoding.UTF8.GetBytes(source);
        try
        {
            _pattern = CapturingPattern.Parse(pattern);
        }
        catch (ArgumentException)
        {
            throw new QueryExecutionException($"invalid regular expression in label_replace(): {pattern}");
        }

        _template = new GroupTemplate(template, _pattern);
        _groups = new (int Start, int End)[_pattern.GroupCount + 1];
    }

    /// <inheritdoc/>
    protected override bool TryWriteValue(ReadOnlySpan<byte> canonical, IBufferWriter<byte> value)
    {
        ReadOnlySpan<byte> source = CanonicalLabels.ValueOf(canonical, _source);
        if (!_pattern.TryMatch(source, _groups))
        {
            return false;
        }

        _template.Fill(source, _groups, value);
        return true;
    }
}
