using System.Text;
using Tsdb.Model.Labels;
using Tsdb.Query.Evaluation;

namespace Tsdb.Query.Labels;

/// <summary>
/// Projects a label set to the listed labels (<c>by</c>, <c>on</c>), or removes the listed labels and the metric name (<c>without</c>, <c>ignoring</c>).
/// </summary>
/// <remarks>The result is canonical bytes, so it serves both as the key of a group and as its labels.</remarks>
internal sealed class LabelProjection
{
    private readonly byte[][] _names; // sorted bytewise, as labels are
    private readonly bool _keepsListed;

    /// <summary>Creates a projection.</summary>
    /// <param name="names">The listed labels, in any order.</param>
    /// <param name="keepsListed">True to keep the listed labels; false to drop them and the metric name.</param>
    public LabelProjection(IEnumerable<string> names, bool keepsListed)
        : this(keepsListed, keepsListed ? names : names.Append(LabelNames.MetricName))
    {
    }

    private LabelProjection(bool keepsListed, IEnumerable<string> names)
    {
        _names = [.. names.Distinct().Select(Encoding.UTF8.GetBytes)];
        Array.Sort(_names, static (left, right) => left.AsSpan().SequenceCompareTo(right));
        _keepsListed = keepsListed;
    }

    /// <summary>A projection that drops the listed labels and nothing else.</summary>
    public static LabelProjection Without(IEnumerable<string> names) => new(false, names);

    /// <summary>The sorted names of the kept labels, which must not be modified; null if the projection drops the listed labels.</summary>
    public byte[][]? KeptNames => _keepsListed ? _names : null;

    /// <summary>A projection that also keeps the metric name.</summary>
    public LabelProjection WithMetricName()
    {
        IEnumerable<string> names = _names.Select(name => Encoding.UTF8.GetString(name));
        return new LabelProjection(_keepsListed, _keepsListed ? names.Append(LabelNames.MetricName) : names.Except([LabelNames.MetricName]));
    }

    /// <summary>Replaces <paramref name="destination"/> with the labels of <paramref name="canonical"/> that are kept.</summary>
    /// <remarks>Runs of unlisted labels are copied or skipped in bulk, and labels after the last listed one are not parsed.</remarks>
    public void Project(ReadOnlySpan<byte> canonical, LabelBuffer destination)
    {
        destination.Clear();
        int listed = 0;
        int unlisted = 0; // where the labels after the last listed one begin
        ReadOnlySpan<byte> rest = canonical;
        while (!rest.IsEmpty && listed < _names.Length)
        {
            int start = canonical.Length - rest.Length;
            ReadOnlySpan<byte> name = CanonicalLabels.TakeFirst(ref rest).Name;
            int order;
            while ((order = _names[listed].AsSpan().SequenceCompareTo(name)) < 0 && ++listed < _names.Length)
            {
            }

            if (order == 0)
            {
                int end = canonical.Length - rest.Length;
                destination.Append(_keepsListed ? canonical[start..end] : canonical[unlisted..start]);
                unlisted = end;
                listed++;
            }
        }

        if (!_keepsListed)
        {
            destination.Append(canonical[unlisted..]);
        }
    }
}
