using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Schema;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Scanning;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>Evaluates a condition for the batches of a scan. Tags are constants. Not thread-safe.</summary>
internal sealed class RowFilter
{
    private readonly Variable[] _tags;
    private readonly BatchBuffer _tagValues;
    private readonly ColumnVector[] _inputs; // the fields, and then the tags
    private readonly BatchFunction _condition;
    private readonly ColumnBuffer _repeated;
    private SourceSeries? _series;

    /// <param name="condition">The condition.</param>
    /// <param name="fields">The columns of the batches.</param>
    /// <param name="memory">Owns the buffers.</param>
    public RowFilter(Expression condition, Variable[] fields, BatchMemory memory)
    {
        _tags = [.. condition.Walk().OfType<Variable>().Where(variable => variable.Role == VariableRole.Tag).Distinct()];
        (_tagValues, _repeated) = (new BatchBuffer(_tags.Length, memory), new ColumnBuffer(memory));
        Variable[] inputs = [.. fields, .. _tags];
        _inputs = new ColumnVector[inputs.Length];
        _condition = new Evaluator(variable => Array.LastIndexOf(inputs, variable), memory).Compile(condition);
    }

    /// <summary>Evaluates a condition without fields.</summary>
    public bool Includes(SourceSeries series) => Evaluate(series, []).Bits[0] != 0;

    public ColumnVector Evaluate(SourceSeries series, Batch rows) =>
        Evaluate(series, rows.Columns) is var outcomes && outcomes.Count == rows.Count ? outcomes : _repeated.Repeat(outcomes[0], rows.Count);

    private ColumnVector Evaluate(SourceSeries series, ColumnVector[] fields)
    {
        fields.CopyTo(_inputs.AsSpan());
        for (int i = 0; series != _series && i < _tags.Length; i++)
        {
            _inputs[fields.Length + i] = _tagValues[i].Repeat(FieldValue.From(series.Tag(_tags[i].Name)), count: 1);
        }

        _series = series;
        return _condition(_inputs);
    }
}
