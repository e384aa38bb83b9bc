using System.Net;

namespace Tsdb.Tool.Migrating;

/// <summary>Creates the source's databases, retention policies and continuous queries in the target.</summary>
internal sealed class DefinitionCopier(QueryClient source, QueryClient target, MigrationLog log)
{
    /// <summary>Creates a database and the policies that it lacks. Never changes a duration or the default of a database that has data.</summary>
    public async Task CopyDatabaseAsync(string database, CancellationToken cancellationToken)
    {
        string name = QueryClient.Quote(database);
        Policy[] policies = await Policy.ListAsync(source, database, cancellationToken);
        if (!(await target.QueryAsync("SHOW DATABASES", cancellationToken)).Any(row => database.Equals(row.Values[0])))
        {
            // The first default policy gets the series without a policy label, and no autogen is created beside it.
            string first = policies is [var policy, ..] ? $" WITH {policy.Options} NAME {QueryClient.Quote(policy.Name)}" : "";
            await target.QueryAsync($"CREATE DATABASE {name}{first}", cancellationToken);
        }

        Policy[] existing = await Policy.ListAsync(target, database, cancellationToken);
        if (policies is not [{ IsDefault: true }, ..] && existing is [{ IsDefault: true } fallback, ..])
        {
            log.Warn($"{name} has no default retention policy in the source; in the target it is {fallback.Name}.");
        }

        bool isEmpty = (await target.QueryAsync($"SHOW MEASUREMENTS ON {name} LIMIT 1", cancellationToken)).Count == 0;
        foreach (Policy policy in policies)
        {
            if (existing.FirstOrDefault(other => other.Name == policy.Name) is not { } present)
            {
                present = policy with { IsDefault = policy.IsDefault && isEmpty };
                await target.QueryAsync($"CREATE {present.Definition}", cancellationToken);
            }

            if (present.Duration == policy.Duration && (present.IsDefault || !policy.IsDefault))
            {
                continue;
            }

            if (isEmpty)
            {
                await target.QueryAsync($"ALTER {policy.Definition}", cancellationToken);
            }
            else
            {
                log.Fail($"{name} has data in the target, and another duration or default policy. To match the source, run: ALTER {policy.Definition}");
            }
        }
    }

    /// <summary>Creates the continuous queries of some databases, and returns their number.</summary>
    /// <param name="databases">The databases.</param>
    /// <param name="hasAllPoints">If false, the queries are only listed: they would replace copied results with those of incomplete data.</param>
    /// <param name="cancellationToken">Cancels the requests.</param>
    public async Task<int> CopyContinuousQueriesAsync(IReadOnlyList<string> databases, bool hasAllPoints, CancellationToken cancellationToken)
    {
        int created = 0;
        foreach (string statement in (await source.QueryIfImplementedAsync("SHOW CONTINUOUS QUERIES", cancellationToken) ?? [])
            .Where(row => databases.Contains($"{row.Name}")).Select(row => $"{row.Values[1]}"))
        {
            if (!hasAllPoints)
            {
                log.Warn($"Left for a run without --until and without errors: {statement}");
                continue;
            }

            try
            {
                await target.QueryAsync(statement, cancellationToken);
                created++;
            }
            catch (HttpRequestException rejection) when (rejection.StatusCode is HttpStatusCode.OK or HttpStatusCode.BadRequest)
            {
                log.Fail(rejection.Message);
            }
        }

        return created;
    }
}
