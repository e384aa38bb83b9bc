using System.Net;

namespace Tsdb.Tool.Migrating;

/// <summary>Creates the source's databases, retention policies and continuous queries in the target.</summary>
internal sealed class DefinitionCopier(QueryClient source, QueryClient target, MigrationLog log)
{
    private readonly List<Policy> _awaitingDurations = [];

    /// <summary>Creates a database and the policies that it lacks. Never changes a duration or the default of a database that has data.</summary>
    /// <remarks>New policies are unlimited until <see cref="CopyDurationsAsync"/>: InfluxDB keeps points beyond a duration, which the target rejects.</remarks>
    public async Task CopyDatabaseAsync(string database, CancellationToken cancellationToken)
    {
        string name = QueryClient.Quote(database);
        Policy[] policies = await Policy.ListAsync(source, database, cancellationToken);
        if (!(await target.QueryAsync("SHOW DATABASES", cancellationToken)).Any(row => database.Equals(row.Values[0])))
        {
            // The first default policy gets the series without a policy label, and no autogen is created beside it.
            string first = policies is [var policy, ..] ? $" WITH {policy.ToUnlimited().Options} NAME {QueryClient.Quote(policy.Name)}" : "";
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
                present = policy.ToUnlimited() with { IsDefault = policy.IsDefault && isEmpty };
                await target.QueryAsync($"CREATE {present.Definition}", cancellationToken);
            }

            bool hasOtherDuration = !present.IsUnlimited && present.Duration != policy.Duration;
            if (hasOtherDuration || (policy.IsDefault && !present.IsDefault))
            {
                if (!isEmpty)
                {
                    log.Fail($"{name} has data in the target, and another duration or default policy. To match the source, run: ALTER {policy.Definition}");
                    continue;
                }

                present = policy.ToUnlimited();
                await target.QueryAsync($"ALTER {present.Definition}", cancellationToken);
            }

            if (present.IsUnlimited && !policy.IsUnlimited)
            {
                _awaitingDurations.Add(policy);
            }
        }
    }

    /// <summary>Sets each duration that expires none of the target's points, and lists the statements for the others.</summary>
    /// <param name="hasAllPoints">If false, all are only listed: the next run would find its old points rejected.</param>
    /// <param name="cancellationToken">Cancels the requests.</param>
    public async Task CopyDurationsAsync(bool hasAllPoints, CancellationToken cancellationToken)
    {
        foreach (Policy policy in _awaitingDurations)
        {
            string statement = $"ALTER {policy.Definition}";
            if (!hasAllPoints)
            {
                log.Warn($"Left for a run without --until and without errors: {statement}");
            }
            else if ((await target.QueryAsync($"SELECT * FROM {policy.Path}./.*/ WHERE time < now() - {policy.Duration} LIMIT 1", cancellationToken)).Count > 0)
            {
                log.Warn($"{policy.Path} stays unlimited, because it has points older than its duration. To delete them, run: {statement}");
            }
            else
            {
                await TryRunAsync(statement, cancellationToken);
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

            created += await TryRunAsync(statement, cancellationToken) ? 1 : 0;
        }

        return created;
    }

    // A rejected statement is an error of the migration, but does not keep the others from running.
    private async Task<bool> TryRunAsync(string statement, CancellationToken cancellationToken)
    {
        try
        {
            await target.QueryAsync(statement, cancellationToken);
            return true;
        }
        catch (HttpRequestException rejection) when (rejection.StatusCode is HttpStatusCode.OK or HttpStatusCode.BadRequest or HttpStatusCode.Forbidden)
        {
            log.Fail(rejection.Message);
            return false;
        }
    }
}
