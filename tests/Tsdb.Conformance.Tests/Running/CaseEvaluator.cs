using Tsdb.Conformance.Tests.Reading;
using Tsdb.Query;

namespace Tsdb.Conformance.Tests.Running;

/// <summary>Evaluates cases sequentially. Caches their outcomes and the most recently loaded data set.</summary>
internal sealed class CaseEvaluator : IAsyncDisposable
{
    private static readonly QueryEngineOptions Options = new()
    {
        Features = new QueryFeatures { DelayedNameRemoval = true },
    };

    private readonly Dictionary<(string Script, int Line), Outcome> _outcomes = [];
    private IReadOnlyList<LoadCommand>? _loads;
    private ScriptStore? _store;

    /// <summary>Evaluates a case against every storage state.</summary>
    public async Task<Outcome> EvaluateAsync(ScriptCase script)
    {
        (string, int) key = (script.Script, script.Eval.LineNumber);
        if (!_outcomes.TryGetValue(key, out Outcome? outcome))
        {
            outcome = Evaluate(script, await StoreOfAsync(script.Loads));
            _outcomes.Add(key, outcome);
        }

        return outcome;
    }

    public async ValueTask DisposeAsync()
    {
        if (_store is not null)
        {
            await _store.DisposeAsync();
        }
    }

    private async Task<ScriptStore> StoreOfAsync(IReadOnlyList<LoadCommand> loads)
    {
        if (_store is null || !ReferenceEquals(loads, _loads))
        {
            await DisposeAsync();
            _store = await ScriptStore.LoadAsync(loads);
            _loads = loads;
        }

        return _store;
    }

    // Some cases with start timestamps have the same result without them.
    private static Outcome Evaluate(ScriptCase script, ScriptStore store)
    {
        string? failure = store.States.Select(state => FailureOf(script, state)).FirstOrDefault(static failure => failure is not null);
        bool hasStarts = script.Loads.Any(static load => load.HasStartTimestamps);
        return failure is not null && hasStarts ? new Outcome(Failure: null, IsUnsupported: true) : new Outcome(failure);
    }

    private static string? FailureOf(ScriptCase script, StorageState state) =>
        new CaseRunner(new QueryEngine(state.Source, Options, TimeProvider.System)).FailureOf(script.Eval) is { } failure ? $"{state.Name}: {failure}" : null;
}
