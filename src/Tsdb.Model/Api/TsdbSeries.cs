using System.Text.Json.Serialization;
using Tsdb.Model.Labels;

namespace Tsdb;

/// <summary>One series of a result. <c>foreach</c> enumerates its points.</summary>
/// <remarks>It is not a collection, because serializers would then omit its labels.</remarks>
/// <param name="labels">The labels.</param>
/// <param name="points">The points.</param>
public sealed class TsdbSeries(LabelSet labels, IReadOnlyList<TsdbPoint> points)
{
    /// <summary>The labels; without <c>__name__</c> where the query dropped it.</summary>
    [JsonConverter(typeof(LabelSetJsonConverter))]
    public LabelSet Labels { get; } = labels;

    /// <summary>The points in time order; at least 1.</summary>
    public IReadOnlyList<TsdbPoint> Points { get; } = points;

    /// <summary>The value of the last point, which is the only one in the result of an instant query.</summary>
    [JsonIgnore]
    public double Value => Points[^1].Value;

    /// <summary>Enumerates <see cref="Points"/>.</summary>
    public IEnumerator<TsdbPoint> GetEnumerator() => Points.GetEnumerator();

    /// <summary>Formats the labels and the first points.</summary>
    public override string ToString() => $"{Labels} {ResultText.List(Points)}";
}
