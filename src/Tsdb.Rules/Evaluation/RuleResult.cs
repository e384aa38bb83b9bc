using Tsdb.Query.Results;

namespace Tsdb.Rules.Evaluation;

/// <summary>The result of a rule's expression, in either language.</summary>
/// <param name="Vector">The samples, which are valid until this is disposed.</param>
/// <param name="IsPartial">True if it lacks unavailable data.</param>
/// <param name="Owner">What holds the samples of PromQL.</param>
internal sealed record RuleResult(ResultVector Vector, bool IsPartial, QueryResult? Owner = null) : IDisposable
{
    /// <summary>The rows of the samples; null for PromQL.</summary>
    public SqlRows? Table { get; init; }

    /// <summary>Takes over a result of PromQL.</summary>
    /// <inheritdoc cref="ResultVector(QueryResult)" path="/exception"/>
    public static RuleResult Of(QueryResult result)
    {
        try
        {
            return new RuleResult(new ResultVector(result), ResultVector.IsPartial(result.Warnings), result);
        }
        catch
        {
            result.Dispose();
            throw;
        }
    }

    public void Dispose() => Owner?.Dispose();
}
