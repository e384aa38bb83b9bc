using System.Buffers;
using System.Text;
using Tsdb.Model.Labels;

namespace Tsdb.Query.Functions.Relabeling;

/// <summary><c>label_join</c>: the values of some labels with a separator between them.</summary>
internal sealed class LabelJoinRule : LabelRule
{
    private readonly byte[] _separator;
    private readonly byte[][] _sources;

    public LabelJoinRule(string target, string separator, IEnumerable<string> sources)
        : base("label_join", target)
    {
        _separator = Encoding.UTF8.GetBytes(separator);
        _sources = [.. sources.Select(Encoding.UTF8.GetBytes)];
    }

    /// <inheritdoc/>
    protected override bool TryWriteValue(ReadOnlySpan<byte> canonical, IBufferWriter<byte> value)
    {
        for (int i = 0; i < _sources.Length; i++)
        {
            value.Write(i == 0 ? [] : _separator);
            value.Write(CanonicalLabels.ValueOf(canonical, _sources[i]));
        }

        return true;
    }
}
