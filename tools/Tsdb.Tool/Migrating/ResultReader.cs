namespace Tsdb.Tool.Migrating;

/// <summary>Reads the chunks of a response of <c>/query</c>, holding one row at a time.</summary>
internal sealed class ResultReader(MessagePackReader reader, Func<SeriesHeader, object?[], ValueTask> onRow, Action<string> onWarning)
{
    private bool _isPartial = true;

    /// <summary>Reads the whole response, and returns its error, if any.</summary>
    /// <exception cref="EndOfStreamException">The last chunk is missing or incomplete.</exception>
    public async Task<string?> ReadAsync()
    {
        while (await reader.HasMoreAsync())
        {
            _isPartial = false;
            if (await ReadObjectAsync() is { } error)
            {
                return error;
            }
        }

        return _isPartial ? throw new EndOfStreamException("the response is truncated") : null;
    }

    // A chunk, a result, a message or a series: a member means the same in each.
    private async Task<string?> ReadObjectAsync()
    {
        var series = new SeriesHeader(null, [], []);
        for (int members = await reader.ReadCountAsync(); members > 0; members--)
        {
            switch (await reader.ReadAsync())
            {
                case "results" or "messages" or "series":
                    for (int items = await reader.ReadCountAsync(); items > 0; items--)
                    {
                        if (await ReadObjectAsync() is { } error)
                        {
                            return error;
                        }
                    }

                    break;
                case "values":
                    for (int rows = await reader.ReadCountAsync(); rows > 0; rows--)
                    {
                        await onRow(series, await reader.ReadArrayAsync());
                    }

                    break;
                case "name":
                    series = series with { Name = await reader.ReadAsync() };
                    break;
                case "tags":
                    series = series with { Tags = await reader.ReadMapAsync() };
                    break;
                case "columns":
                    series = series with { Columns = await reader.ReadArrayAsync() };
                    break;
                case "partial":
                    _isPartial |= await reader.ReadAsync() is true;
                    break;
                case "text":
                    onWarning($"{await reader.ReadAsync()}");
                    break;
                case "error":
                    return $"{await reader.ReadAsync()}";
                case var other when await reader.ReadAsync() is int: // other scalars are skipped
                    throw new InvalidDataException($"unexpected member {other}");
            }
        }

        return null;
    }
}
