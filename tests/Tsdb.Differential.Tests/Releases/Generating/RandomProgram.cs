using Tsdb.Differential.Tests.Releases.Host;

namespace Tsdb.Differential.Tests.Releases.Generating;

/// <summary>A C# program of random types and steps. Its number is its seed.</summary>
internal sealed class RandomProgram
{
    private readonly Dice _dice;
    private readonly TypeFamily _types;
    private readonly WriteSteps _writes;
    private readonly QuerySteps _queries;
    private readonly List<Step> _steps = [];

    public RandomProgram(int number)
    {
        _dice = new Dice(number, hasAdditions: number % 3 == 2);
        _types = new TypeFamily(_dice);
        var words = new Vocabulary(_dice, _types);
        _writes = new WriteSteps(_dice, _types, words);
        _queries = new QuerySteps(_dice, _types, words);

        Add(_queries.Definition, _dice.Pick(0, 0, 1));
        Add(_writes.Record, _dice.Between(1, 4));
        Add(RandomStep, _dice.Between(4, 10));
        int restart = _steps.Count;
        Add(Step.Do("session.Restart();"));
        Add(RandomStep, _dice.Between(4, 10));
        Add(Step.Await("db.SyncAsync().AsTask()"));
        Add(QuerySteps.Everything(null));
        Add(QuerySteps.Everything("home"));
        Plan = new ProgramPlan(number, _steps.Count, restart, LabelsDatabases: _dice.Percent(25));
    }

    public ProgramPlan Plan { get; }

    /// <summary>The oldest release whose API has all that it uses.</summary>
    public string Api => _dice.HasAdditions ? "0.5.0" : "0.4.0";

    public IReadOnlyList<Step> Steps => _steps;

    public string Source => $$"""
        namespace P{{Plan.Number}};

        {{ValueKind.Declarations}}
        {{(_dice.HasAdditions ? ValueKind.ConverterDeclarations : "")}}
        {{string.Join('\n', _types.All.Select(shape => shape.Declare()))}}

        static class Program
        {
            public static object? Run(Session session, ITsdb db, int step)
            {
                switch (step)
                {
        {{string.Join('\n', _steps.Select((step, index) => $"            case {index}: {{ {step.Code} }}"))}}
                    default: throw new ArgumentOutOfRangeException(nameof(step));
                }
            }
        }
        """;

    private void Add(Func<Step> create, int count)
    {
        for (int i = 0; i < count; i++)
        {
            Add(create());
        }
    }

    private void Add(Step step) => _steps.Add(step with { Traits = step.Traits | (_steps.LastOrDefault()?.Traits ?? Traits.None) });

    private Step RandomStep() => _dice.Between(0, _dice.HasAdditions ? 149 : 99) switch
    {
        < 20 => _writes.Record(),
        < 26 => _writes.Sample(),
        < 33 => _writes.Lines(),
        < 34 => _writes.UncheckedLines(),
        < 38 => _queries.Definition(),
        < 43 => _queries.Deletion(),
        < 45 => Step.Await("db.SyncAsync().AsTask()"),
        < 46 => Step.Do("session.Compact();"),
        < 54 => _queries.PromQL(),
        < 66 => _queries.Table(),
        < 100 => _queries.Records(),
        < 110 => _writes.Batch(),
        < 128 => _queries.Filtered(),
        < 133 => _queries.Scalars(),
        _ => _queries.Sql(),
    };
}
