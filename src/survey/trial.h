/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* "dhetcd-survey trial": the main process of dhetcd-trial-PID.service. */

#include "etcd/throwaway-etcd.h"
#include "protocol/trial.h"

/* private-network.c: gives the loopback device these addresses. Fails unless the network is a private one. */
int private_network_set_up(char *const *addresses, Error **reterr) _must_check_;

/* trial-etcd.c */

/* Returns 1 once etcd is ready, and 0 with the reason in the answer if it never is. */
int trial_etcd_start(const TrialInput *input, Throwaway *etcd, TrialAnswer *answer, Error **reterr) _must_check_;
/* Adds to the answer what etcd has logged about its failure, and about connections that it has rejected. */
void trial_etcd_explain(const Throwaway *etcd, TrialAnswer *answer);

/* trial-root.c: logs in as the root client, reads all data, and writes. */
int trial_root_client(const TrialInput *input, TrialAnswer *answer, Error **reterr) _must_check_;
