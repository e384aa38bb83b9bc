using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Query.Errors;
using Tsdb.Query.Results;

namespace Tsdb.Rules.Evaluation;

/// <summary>Views the result of an instant query, or the samples of an SQL query, as a vector. A scalar is one sample without labels.</summary>
internal readonly struct ResultVector
{
    private readonly QueryResult? _result;
    private readonly List<SqlRow>? _samples;

    public ResultVector(List<SqlRow> samples) => _samples = samples;

    /// <exception cref="QueryExecutionException">The result is a range vector or a string.</exception>
    public ResultVector(QueryResult result) => _result = result.Kind is QueryResultKind.Vector or QueryResultKind.Scalar
        ? result
        : throw new QueryExecutionException("rule result is not a vector or scalar");

    /// <summary>Returns true if the warnings of a result show that it lacks unavailable data, so that the absence of a series says nothing.</summary>
    public static bool IsPartial(IEnumerable<string> warnings) => warnings.Any(text => text.StartsWith(ReadingNotes.PartialPrefix, StringComparison.Ordinal));

    public int Count => _result is null ? _samples!.Count : _result.Kind == QueryResultKind.Scalar ? 1 : _result.Series.Count;

    public (LabelSet Labels, ResultPoint Point) this[int index]
    {
        get
        {
            if (_result is null)
            {
                return (_samples![index].Labels, new ResultPoint(0, 0, _samples[index].Value));
            }

            if (_result.Kind == QueryResultKind.Scalar)
            {
                return (LabelSet.Empty, new ResultPoint(0, 0, _result.Scalar));
            }

            ResultSeries series = _result.Series[index];
            ResultSeries.PointEnumerator points = series.GetEnumerator();
            points.MoveNext();
            return (series.Labels, points.Current);
        }
    }
}
