using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Query.Errors;
using Tsdb.Query.Results;
using Tsdb.Rules.Templates;

namespace Tsdb.Rules.Evaluation;

/// <summary>Runs the queries of a rule's templates, and shares their results among its alerts. Not thread-safe.</summary>
internal sealed class TemplateQueries(QuerySlot slot, long timeMs, AlertMemory memory)
{
    private const int KeptBytes = 16 << 20;
    private const int BytesPerEntry = 128; // of a result or a sample, besides its text

    private readonly Dictionary<string, (TemplateSample[] Samples, string? Error)> _results = [];
    private long _heldBytes;

    /// <summary>Returns the samples of an instant query.</summary>
    public TemplateSample[] Run(string query)
    {
        if (!_results.TryGetValue(query, out (TemplateSample[] Samples, string? Error) result))
        {
            result = Evaluate(query);
            long bytes = BytesPerEntry + (2L * query.Length);
            long sampleBytes = result.Samples.Sum(sample => (long)BytesPerEntry + sample.Labels.Canonical.Length);
            if (!memory.TryTake(sampleBytes))
            {
                (result, sampleBytes) = (([], $"the result exceeds the rule's share of memory ({memory.Setting})"), 0);
            }

            _heldBytes += sampleBytes;
            if (memory.TryTake(bytes))
            {
                (_results[query], _heldBytes) = (result, _heldBytes + bytes);
            }
        }

        return result.Error is null ? result.Samples : throw new QueryExecutionException(result.Error);
    }

    /// <summary>Forgets the results if they are large. Call it between expansions, when none is in use.</summary>
    public void Trim()
    {
        if (_heldBytes > KeptBytes)
        {
            _results.Clear();
            memory.TryTake(-_heldBytes);
            _heldBytes = 0;
        }
    }

    // A temporary failure fails the evaluation instead of changing the labels of an alert.
    private (TemplateSample[], string?) Evaluate(string query)
    {
        try
        {
            using QueryResult result = slot.Query(query, timeMs);
            var vector = new ResultVector(result);
            var samples = new TemplateSample[vector.Count];
            for (int index = 0; index < samples.Length; index++)
            {
                (LabelSet labels, ResultPoint point) = vector[index];
                samples[index] = new TemplateSample(labels, (object?)point.Histogram ?? point.Value);
            }

            return (samples, null);
        }
        catch (Exception error) when (error is not (UnavailableException or OperationCanceledException or QueryTimeoutException))
        {
            return ([], error.Message);
        }
    }
}
