using Tsdb.Model.Errors;
using Tsdb.Query.Errors;

namespace Tsdb.Rules.Templates;

/// <summary>The input of one expansion and the work that it has left. Not thread-safe.</summary>
internal sealed class Expansion(TemplateData data, TemplatePatterns patterns, CancellationToken cancellationToken)
{
    private const long CharactersPerTurn = 10_000 * TemplateLimits.CharactersPerStep;

    private long _characters = (long)TemplateLimits.MaxSteps * TemplateLimits.CharactersPerStep;
    private int _iterations;
    private int _queries;

    public TemplateData Data => data;

    public TemplatePatterns Patterns => patterns;

    /// <summary>The work that is left, in characters.</summary>
    public long CharactersLeft => _characters;

    public void CountSteps(long count) => CountCharacters(count * TemplateLimits.CharactersPerStep);

    public void CountCharacters(long count)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (_characters / CharactersPerTurn != (_characters - count) / CharactersPerTurn)
        {
            data.GiveWay?.Invoke();
        }

        if ((_characters -= count) < 0)
        {
            throw new ExpansionException($"the template takes more than {TemplateLimits.MaxSteps} steps");
        }
    }

    public void CountIteration()
    {
        CountSteps(1);
        if (++_iterations > TemplateLimits.MaxIterations)
        {
            throw new ExpansionException($"the template takes more than {TemplateLimits.MaxIterations} iterations");
        }
    }

    public TemplateSample[] Query(string expression)
    {
        if (++_queries > TemplateLimits.MaxQueries)
        {
            throw new ExpansionException($"the template runs more than {TemplateLimits.MaxQueries} queries");
        }

        try
        {
            return [.. data.Query(expression, cancellationToken)];
        }
        catch (Exception error) when (error is not (UnavailableException or QueryTimeoutException) && !cancellationToken.IsCancellationRequested)
        {
            throw new ExpansionException(error.Message); // the alert must still fire
        }
    }
}
