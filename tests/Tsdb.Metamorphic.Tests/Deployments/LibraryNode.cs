using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Tsdb.Embedded;
using Tsdb.Metamorphic.Tests.Calls;
using Tsdb.Model.Files;

namespace Tsdb.Metamorphic.Tests.Deployments;

/// <summary>An application with the library, and with its routes for all that is no record.</summary>
internal sealed class LibraryNode(string directory, Tuning tuning, bool isReadOnly = false) : Node(directory)
{
    private WebApplication? _host;

    public override Caller Caller => new(new Uri(_host!.Urls.Single())) { Library = Database };

    public override TimeSeriesDatabase Database => _host!.Services.GetRequiredService<TimeSeriesDatabase>();

    protected override async Task StartAsync(IFileSystem files)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRouting().AddTimeSeriesDatabase(options =>
        {
            (options.DataDirectory, options.FileSystem, options.ReadOnly) = (Directory, files, isReadOnly);
            options.Storage = options.Storage with { ShardCount = tuning.Shards, MemtableBytes = tuning.MemtableMiB << 20, Packing = tuning.Packing };
            options.Query = options.Query with { Parallelism = tuning.Workers };
        });
        _host = builder.Build();
        _host.MapTsdb("/", routes => (routes.AllowWrites, routes.AllowAdmin) = (true, true)).AllowAnonymous();
        await _host.StartAsync();
    }

    protected override async Task CloseAsync()
    {
        await using WebApplication host = _host!;
        await host.StopAsync();
    }
}
