namespace Tsdb.InfluxQL;

/// <summary>The results of a request. Dispose it to release its share of the query memory; the data stays readable.</summary>
public sealed class InfluxResult : IDisposable
{
    private readonly IDisposable _memory;

    internal InfluxResult(IReadOnlyList<InfluxStatementResult> statements, IDisposable memory) => (Statements, _memory) = (statements, memory);

    /// <summary>One result per statement, in order. The statements after a failed one have the error "not executed".</summary>
    public IReadOnlyList<InfluxStatementResult> Statements { get; }

    /// <inheritdoc/>
    public void Dispose() => _memory.Dispose();
}
